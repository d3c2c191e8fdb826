package import API
package import CronEval
internal import Fields
internal import Manifests
internal import Synchronization
package import Vocabulary

/// Caches the JSON of each job, since most of a listing is unchanged when it is requested again.
package final class JobJSONCache: Sendable {
    /// The size from which a job's JSON is not cached.
    private static let entryBytes = 16_384

    /// The inputs of a job's JSON; a cached entry is valid only while all of them are unchanged.
    package struct Source: Equatable, Sendable {
        let revision: Revision
        let runs: [RunRecord]
        let lost: Set<RunID>
        let runCount: Int
        let language: Language

        package init(
            revision: Revision,
            runs: [RunRecord],
            lost: Set<RunID>,
            runCount: Int,
            language: Language
        ) {
            self.revision = revision
            self.runs = runs
            self.lost = lost
            self.runCount = runCount
            self.language = language
        }
    }

    private static let limit = 2_000
    private static let lifetime = Duration.seconds(5)
    /// The spec fields that keep a job from being cached.
    private static let uncacheableFields = [
        ScheduleRules.name(of: \.calendar), TaskKind.ping.rawValue,
    ]

    private let texts = Mutex<[UID: (source: Source, span: Range<Instant>, bytes: [UInt8])]>([:])

    package init() {}

    /// The cached JSON of `job`, if it was built from the same `source` and has not expired.
    package func text(of job: UID, from source: Source, at now: Instant) -> [UInt8]? {
        texts.withLock { $0[job] }.flatMap {
            $0.span.contains(now) && $0.source == source ? $0.bytes : nil
        }
    }

    /// Caches the `bytes` of `view` until the job's next start or the end of its pause.
    ///
    /// Entries last at most five seconds, since time zones may change. Jobs that use a calendar are
    /// not cached, nor are ping jobs, whose view depends on the caller.
    package func store(
        _ bytes: [UInt8],
        _ view: JobView,
        of job: UID,
        from source: Source,
        at now: Instant
    ) {
        let ends = [view.status.next] + (view.status.pause?.parts ?? []).map(\.until)
        let end = ends.compactMap(\.self).reduce(now + Self.lifetime, min)
        let isCacheable = Self.uncacheableFields.allSatisfy { view.spec.value[$0] == nil }
        guard isCacheable, now < end, bytes.count < Self.entryBytes else { return }
        texts.withLock { texts in
            if texts.count >= Self.limit { texts = [:] }
            texts[job] = (source, now..<end, bytes)
        }
    }
}

// Jobs as they were last sent, since most of a list is the same when it is asked for again.

package import API
package import CronEval
internal import Fields
internal import Manifests
internal import Synchronization
package import Vocabulary

/// The JSON of jobs, each with all that it was made of.
package final class JobTexts: Sendable {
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
    /// The fields of a spec with which a job is not kept.
    private static let fleeting = [ScheduleRules.name(of: \.calendar), TaskKind.ping.rawValue]

    private let texts = Mutex<[UID: (source: Source, span: Range<Instant>, bytes: [UInt8])]>([:])

    package init() {}

    /// What was kept of `job`, if it was made of the same `source` and still holds.
    package func text(of job: UID, from source: Source, at now: Instant) -> [UInt8]? {
        texts.withLock { $0[job] }.flatMap {
            $0.span.contains(now) && $0.source == source ? $0.bytes : nil
        }
    }

    /// Keeps the `bytes` of `view` until its next start or the end of its pause.
    ///
    /// Five seconds at most, for time zones may change; and not at all if it goes by a calendar, or
    /// is a ping job, which not everybody sees alike.
    package func keep(
        _ bytes: [UInt8],
        _ view: JobView,
        of job: UID,
        from source: Source,
        at now: Instant
    ) {
        let ends = [view.status.next] + (view.status.pause?.parts ?? []).map(\.until)
        let end = ends.compactMap(\.self).reduce(now.advanced(by: .seconds(5)), min)
        let mayBeKept = Self.fleeting.allSatisfy { view.spec.value[$0] == nil }
        guard mayBeKept, now < end, bytes.count < 16_384 else { return }
        texts.withLock { texts in
            if texts.count >= Self.limit { texts = [:] }
            texts[job] = (source, now..<end, bytes)
        }
    }
}

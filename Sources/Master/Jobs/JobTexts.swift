// Jobs as they were last sent, since most of a list is the same when it is asked for again.

internal import CronEval
internal import Synchronization
internal import Vocabulary

/// The JSON of jobs, each with all that it was made of.
final class JobTexts: Sendable {
    struct Source: Equatable {
        let revision: Revision
        let runs: [RunRecord]
        let lost: Set<RunID>
        let runCount: Int
        let language: Language
    }

    private static let limit = 2_000

    private let texts = Mutex<[UID: (source: Source, span: Range<Instant>, bytes: [UInt8])]>([:])

    func text(of job: UID, from source: Source, at now: Instant) -> [UInt8]? {
        texts.withLock { $0[job] }.flatMap {
            $0.span.contains(now) && $0.source == source ? $0.bytes : nil
        }
    }

    /// Keeps the `bytes` of `view` until its next start or the end of its pause.
    ///
    /// Five seconds at most, for time zones may change; and not at all if it goes by a calendar.
    func keep(_ bytes: [UInt8], _ view: Value, of job: UID, from source: Source, at now: Instant) {
        let status = view["status"]
        let ends =
            [status?["next"]] + (status?["paused"]?["parts"]?.array ?? []).map { $0["until"] }
        let end = ends.compactMap { $0?.instant }.reduce(now.advanced(by: .seconds(5)), min)
        guard view["spec"]?["calendar"] == nil, now < end, bytes.count < 16_384 else { return }
        texts.withLock { texts in
            if texts.count >= Self.limit { texts = [:] }
            texts[job] = (source, now..<end, bytes)
        }
    }
}

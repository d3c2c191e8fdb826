// Runs as spans: their ids follow from what they are, so every member works out the same.

internal import Sealing
package import Vocabulary

/// A run that has ended, with its place in its trace.
package struct RunSpan: Equatable, Sendable {
    package let run: RunRecord
    /// The run whose end has started it.
    package let parent: RunID?
    /// Of a timer's run: the request that has set the timer.
    package let link: TraceContext?

    /// That of any run but a timer's.
    package init(_ run: RunRecord) {
        self.run = run.withOriginOnly
        link = nil
        parent =
            switch run.cause {
            case .retry(let former), .nodeLoss(let former): former
            case .schedule, .catchUp, .manual, .queued, .replacement, .backfill, .after, .part,
                .timer:
                run.values.origin?.run
            }
    }

    /// That of the newest run of `timer`; `nil` if it has had none.
    init?(lastOf timer: TimerRecord, link: TraceContext?) {
        guard let attempt = timer.attempts.last else { return nil }
        run = timer.record(of: attempt).withOriginOnly
        parent = attempt.number > 1 ? timer.attempts.dropLast().last?.run : nil
        self.link = link
    }
}

extension TraceContext {
    /// That of `run` in `trace`.
    package init(of run: RunID, in trace: Digest) {
        self.init(trace: trace, span: max(1, Hashing.digest(Array(run.text.utf8)).high))
    }

    /// Past runs are found in collectors by these ids, so the text that is hashed must stay.
    fileprivate init(of run: RunID, _ key: RunKey, _ cause: Cause, first: UID?) {
        let text = "\(first ?? key.job)/\(key.instant.unixMilliseconds)/\(cause.timer?.text ?? "")"
        self.init(of: run, in: Hashing.digest(Array(text.utf8)))
    }
}

extension Grant {
    /// The same as that of its record.
    package var trace: TraceContext { TraceContext(of: run, key, cause, first: firstJob) }
}

extension RunRecord {
    /// Spans may wait by the thousand, and values may have 64 KiB.
    fileprivate var withOriginOnly: Self {
        var run = self
        run.values = RunValues()
        run.values.origin = values.origin
        return run
    }

    /// Not for a record from an event, which lacks its values.
    package var trace: TraceContext {
        TraceContext(of: id, key, cause, first: values.origin?.first)
    }
}

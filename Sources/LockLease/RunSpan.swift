// Runs as trace spans, with ids derived from the run so that every member computes the same ones.

internal import Sealing
package import Vocabulary

/// A run that has ended, with its place in its trace.
package struct RunSpan: Equatable, Sendable {
    package let run: RunRecord
    /// The run whose end started this run.
    package let parent: RunID?
    /// For a timer's run, the trace context of the request that set the timer.
    package let link: TraceContext?

    /// Creates the span of a run that does not belong to a timer.
    package init(_ run: RunRecord) {
        self.run = run.withOriginOnly
        link = nil
        parent =
            switch run.cause {
            case .retry(let former), .nodeLoss(let former): former
            default: run.values.origin?.run
            }
    }

    /// Creates the span of the newest run of `timer`; `nil` if the timer has never run.
    init?(lastOf timer: TimerRecord, link: TraceContext?) {
        guard let attempt = timer.attempts.last else { return nil }
        run = timer.record(of: attempt).withOriginOnly
        parent = attempt.number > 1 ? timer.attempts.dropLast().last?.run : nil
        self.link = link
    }
}

extension TraceContext {
    /// Creates the context of the span of `run` in `trace`; a span id must not be 0.
    package init(of run: RunID, in trace: Digest) {
        self.init(trace: trace, span: max(1, Hashing.digest(Array(run.text.utf8)).high))
    }

    /// Derives a run's trace and span ids; a chain shares the trace of its `first` job.
    ///
    /// The hashed string must not change, because past runs are looked up in collectors by these
    /// ids.
    fileprivate init(of run: RunID, _ key: RunKey, _ cause: Cause, first: UID?) {
        let text =
            "\(first ?? key.job)/\(key.scheduledTime.unixMilliseconds)/\(cause.timer?.text ?? "")"
        self.init(of: run, in: Hashing.digest(Array(text.utf8)))
    }
}

extension Grant {
    /// The run's trace context, equal to that of its run record.
    package var trace: TraceContext { TraceContext(of: run, key, cause, first: firstJob) }
}

extension RunRecord {
    /// A copy without inputs and results (up to 64 KiB), since thousands of spans may be queued.
    fileprivate var withOriginOnly: Self {
        var run = self
        run.values = RunValues()
        run.values.origin = values.origin
        return run
    }

    /// The run's trace context; not valid for a record from an event, which lacks its values.
    package var trace: TraceContext {
        TraceContext(of: id, key, cause, first: values.origin?.first)
    }
}

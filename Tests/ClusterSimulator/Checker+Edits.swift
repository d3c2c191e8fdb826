// Checks that an edit was in force from the moment it was acknowledged.

internal import Vocabulary

extension Checker {
    /// How far correct clocks, and so an edit's timestamp, may be off, in milliseconds.
    private static let margin: Int64 = 1_000

    /// Checks that no run started for a time that an acknowledged edit had paused or removed (I8).
    ///
    /// It uses only true time and the text of the schedule, because the timestamp that an edit
    /// carries may itself be wrong.
    func checkLaw(_ history: JobEvidence) {
        guard evidence.rollbacks == 0 else { return }
        for run in history.runs where run.key.attempt == 1 && !run.cause.isByHand {
            let instant = run.key.scheduledTime
            guard let edit = editInForce(at: world.time(of: instant), history.edits),
                let job = edit.job
            else { continue }
            guard !isPaused(job, at: instant) else {
                let text = "\(instant) was started, though \(edit.revision) had paused the job"
                report("I8", history.name, instant, text)
                continue
            }
            // The run is legitimate if the schedule in force is due at exactly this millisecond.
            let time = instant.unixMilliseconds
            guard due(job.spec, of: history, after: time - 1, through: time).isEmpty else {
                continue
            }
            let text = "\(instant) was started, though \(edit.revision) knows no such instant"
            report("I8", history.name, instant, text)
        }
    }

    /// The edit that was surely in force at `time`.
    ///
    /// It is `nil` if that is the job's first version, or if a later edit had begun by `margin`
    /// after `time`.
    private func editInForce(at time: Int64, _ edits: [Inspector.Edit]) -> Inspector.Edit? {
        let place = edits.lastIndex { edit in
            edit.acknowledgedAt.map { $0 + Self.margin < time } ?? false
        }
        guard let place, place > 0 else { return nil }
        let later = edits[(place + 1)...]
        return later.allSatisfy { $0.begunAt > time + Self.margin } ? edits[place] : nil
    }

    private func isPaused(_ job: Job, at instant: Instant) -> Bool {
        guard let pause = job.pause else { return false }
        // The end was computed from the edit's timestamp, so it may be off by the margin too.
        let end = pause.until?.advanced(by: .milliseconds(-Self.margin)) ?? .endOfTime
        return instant <= end
    }
}

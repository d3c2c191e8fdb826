// Checks that an edit was in force from the moment it was acknowledged.

internal import Vocabulary

extension Checker {
    /// Clocks that are about right may differ by this, and the moment of an edit with them.
    private static let margin: Int64 = 1_000

    /// Holds what started against the edits that were acknowledged before (I8).
    ///
    /// Goes by true time and by the text of the schedule alone: from when on an edit says that it
    /// holds is what may be wrong.
    func checkLaw(_ account: JobEvidence) {
        guard evidence.rollbacks == 0 else { return }
        for run in account.runs where run.key.attempt == 1 && !run.cause.isByHand {
            let instant = run.key.scheduledTime
            guard let edit = editInForce(at: world.time(of: instant), account.edits),
                let job = edit.job
            else { continue }
            guard !isPaused(job, at: instant) else {
                let text = "\(instant) was started, though \(edit.revision) had paused the job"
                report("I8", account.name, instant, text)
                continue
            }
            let time = instant.unixMilliseconds
            guard due(job.spec, of: account, after: time - 1, through: time).isEmpty else {
                continue
            }
            let text = "\(instant) was started, though \(edit.revision) knows no such instant"
            report("I8", account.name, instant, text)
        }
    }

    /// The edit that was surely in force at `time`; `nil` close to one.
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
        // Its end was reckoned from its beginning.
        let end = pause.until?.advanced(by: .milliseconds(-Self.margin)) ?? .endOfTime
        return instant <= end
    }
}

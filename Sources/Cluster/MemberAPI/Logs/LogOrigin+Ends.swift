// Whether a run that is no longer running is known to be over.

internal import LockLease
internal import Manifests
package import Vocabulary

extension LogOrigin {
    /// The field `unconfirmed` of a run: null, or its `cause` with a `detail` and a `hint`.
    ///
    /// The store refuses what a lost node reports later. So that node confirms the end by the way
    /// it closes the run's log; see `LogClosing`.
    ///
    /// `isLost`: Also if the run is still open and its session is gone.
    package func unconfirmedEnd(of run: RunRecord, isLost: Bool) async throws(Problem) -> Value {
        let task = isLost ? try await task(of: run) : nil
        var doubt = UnconfirmedEnd(of: run, isLost: isLost, task: task)
        // Of a job that is gone nobody knows whether its work was done in the runner.
        if doubt == .nodeSilent, task != nil {
            doubt = await LogFinding(origin: self).doubtInLog(of: run)
        }
        guard let doubt else { return .null }
        return [
            "cause": .string(doubt.rawValue), "detail": .string(doubt.detail(on: run.node.text)),
            "hint": .string(doubt.hint(on: run.node.text)),
        ]
    }

    private func task(of run: RunRecord) async throws(Problem) -> TaskSpec? {
        let record: ObjectRecord?
        do throws(StoreError) { record = try await store.object(run.name) } catch {
            throw Problem(error)
        }
        guard let record, record.uid == run.key.job else { return nil }
        return JobDocument.salvage(record.body)?.job.spec.task
    }
}

// Checks whether a run's task has really stopped, such as when the run was lost with its node.

internal import LockLease
internal import Manifests
package import Vocabulary

extension LogProxy {
    /// Why `run` may still be executing; `nil` if it is running normally or confirmed ended.
    ///
    /// A lost node confirms the end with a late report. If it cannot reach the store or runs an
    /// older release, the way it closes the run's log confirms it; see `LogClosing`.
    ///
    /// `isLost` is also true for a run that is still open but whose session is gone.
    package func unconfirmedEnd(
        of run: RunRecord,
        isLost: Bool
    ) async throws
        -> UnconfirmedEnd?
    {
        let task = isLost ? try await task(of: run) : nil
        let unconfirmed = UnconfirmedEnd(of: run, isLost: isLost, task: task)
        // If the job was deleted, it is unknown whether its work ran inside the runner.
        guard unconfirmed == .nodeSilent, task != nil else { return unconfirmed }
        return await locator.unconfirmedEndInLog(of: run)
    }

    /// The task that the run's job has now; `nil` if the job was deleted or is unreadable.
    private func task(of run: RunRecord) async throws -> TaskSpec? {
        let record = try await store.object(run.name)
        guard let record, record.uid == run.key.job else { return nil }
        return JobDocument.salvage(record.body)?.job.spec.task
    }
}

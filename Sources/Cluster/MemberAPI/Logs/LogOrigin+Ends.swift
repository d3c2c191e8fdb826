// Whether a run that is no longer running is known to be over.

internal import LockLease
internal import Manifests
package import Vocabulary

extension LogOrigin {
    /// Why `run` may still be at work; `nil` if it runs, or is known to be over.
    ///
    /// A lost node confirms the end by its late report. One that cannot reach the store, or is of
    /// an earlier release, does so by the way it closes the run's log; see `LogClosing`.
    ///
    /// `isLost`: Also if the run is still open and its session is gone.
    package func unconfirmedEnd(
        of run: RunRecord,
        isLost: Bool
    ) async throws(Problem)
        -> UnconfirmedEnd?
    {
        let task = isLost ? try await task(of: run) : nil
        var doubt = UnconfirmedEnd(of: run, isLost: isLost, task: task)
        // Of a job that is gone nobody knows whether its work was done in the runner.
        if doubt == .nodeSilent, task != nil {
            doubt = await LogFinding(origin: self).doubtInLog(of: run)
        }
        return doubt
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

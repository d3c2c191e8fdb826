// Which of an instant's parts says how it stands.

package import Vocabulary

extension LeaseStore {
    /// The run that says how the instant of `run` stands: itself, or a part that has failed.
    package func speaking(for run: RunRecord) async throws(StoreError) -> RunRecord {
        guard run.cause.isPart, run.state.wentWell, let step = try await steps(of: [run.key])[0]
        else { return run }
        return try await failedPart(of: step, run.key) ?? run
    }

    /// The newest run that has ended as badly as `step`, which is that of `key`; `nil` if no part
    /// has.
    package func failedPart(of step: FlowStep, _ key: RunKey) async throws(StoreError) -> RunRecord?
    {
        guard !step.parts.failed.isEmpty else { return nil }
        var filter = RunFilter()
        filter.job = key.job
        filter.from = key.instant
        filter.through = key.instant
        filter.states = [step.state]
        // A newer failure may be of a part whose next attempt has gone well.
        return try await runs(filter).first { step.parts.failed.contains($0.key.shard.index) }
    }
}

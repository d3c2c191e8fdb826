// For a job split into shards, finds the run that explains their combined outcome.

package import Vocabulary

extension LeaseStore {
    /// Returns the run that represents the outcome of the whole scheduled time of `run`.
    ///
    /// That is `run` itself, unless it is a shard that succeeded while another shard failed; then
    /// it is the failed shard's run.
    package func representativeRun(for run: RunRecord) async throws(StoreError) -> RunRecord {
        guard run.cause.isShard, run.state.isSuccessful,
            let step = try await shardedStep(of: run.key)
        else { return run }
        return try await failedPart(of: step, run.key) ?? run
    }

    /// The combined state of all shards of a scheduled time, as stored or rebuilt from their runs.
    package func shardedStep(of key: RunKey) async throws(StoreError) -> FlowStep? {
        if let stored = try await steps(of: [key])[0] { return stored }
        var filter = runFilter(forTimeOf: key)
        filter.limit = 1_000
        let found = try await runs(filter).sorted { $0.fence < $1.fence }
        let step = FlowStep(rebuiltFrom: found, isWaiting: false, under: JobFlow())
        // Shards whose records were pruned must not be shown as failed.
        let isComplete = Set(found.map(\.key.shard.index)).count >= step.shards.count
        return step.shards.count > 0 && isComplete ? step : nil
    }

    /// The latest run of a failed shard of `key` whose state matches the combined state `step`.
    package func failedPart(of step: FlowStep, _ key: RunKey) async throws(StoreError) -> RunRecord?
    {
        guard !step.shards.failed.isEmpty else { return nil }
        var filter = runFilter(forTimeOf: key)
        filter.states = [step.state]
        // A newer failure may belong to a shard whose retry succeeded.
        return try await runs(filter).first { step.shards.failed.contains($0.key.shard.index) }
    }

    private func runFilter(forTimeOf key: RunKey) -> RunFilter {
        var filter = RunFilter()
        filter.job = key.job
        filter.from = key.scheduledTime
        filter.through = key.scheduledTime
        return filter
    }
}

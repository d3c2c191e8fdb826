// Which of an instant's parts says how it stands.

package import Vocabulary

extension LeaseStore {
    /// The run that says how the instant of `run` stands: itself, or a part that has failed.
    package func speaking(for run: RunRecord) async throws(StoreError) -> RunRecord {
        guard run.cause.isPart, run.state.wentWell, let step = try await dividedStep(of: run.key)
        else { return run }
        return try await failedPart(of: step, run.key) ?? run
    }

    /// The step of an instant with parts, as it is kept or as its runs tell.
    package func dividedStep(of key: RunKey) async throws(StoreError) -> FlowStep? {
        if let kept = try await steps(of: [key])[0] { return kept }
        var filter = RunFilter()
        filter.job = key.job
        filter.from = key.instant
        filter.through = key.instant
        filter.limit = 1_000
        let found = try await runs(filter).sorted { $0.fence < $1.fence }
        let step = FlowStep(rebuiltFrom: found, isWaiting: false, under: JobFlow())
        // Parts whose records were pruned are not to be shown as failed.
        let isWhole = Set(found.map(\.key.shard.index)).count >= step.parts.count
        return step.parts.count > 0 && isWhole ? step : nil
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

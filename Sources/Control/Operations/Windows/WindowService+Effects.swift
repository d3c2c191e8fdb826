// Checks how a maintenance window affects dependent jobs, and if its skipped runs can run later.

internal import API
internal import Manifests
internal import Vocabulary

extension WindowService {
    /// Throws if the runs that a window skips could not run after it.
    ///
    /// There may be too many (`starts`), or they may bypass an approval that `caller` may not give.
    func checkCanCatchUp(of starts: Int, _ job: ObjectRecord, _ caller: Caller) async throws {
        guard starts <= BackfillOptions.defaultLimit else {
            throw Problems.windows.tooManyStarts(job.key.name, starts, BackfillOptions.defaultLimit)
        }
        if starts > 0 { try await runs.requireApprover(before: [job], caller) }
    }

    /// Warnings for when `window` pauses `job` but not all of its upstream or downstream jobs.
    ///
    /// - Throws: If the window catches up, but the chain could not be resumed afterwards.
    func effects(
        of window: MaintenanceWindow,
        onChainOf record: ObjectRecord,
        _ job: Job,
        _ caller: Caller
    ) async throws -> [Reason] {
        let name = record.key.name
        let hasUpstreamOutside =
            job.spec.isFollower && !job.spec.flow.after.keys.allSatisfy(window.covers)
        guard hasUpstreamOutside || !job.links.followers.keys.allSatisfy(window.covers) else {
            return []
        }
        let graph = try await editor.graph(around: name, tenant: window.tenant)
        let warnings = graph.followers(of: name)
            .filter { !window.covers($0) && graph.members[$0]?.job.spec.isFollower == false }
            .map { Problems.windows.preconditionPaused($0) }
        guard hasUpstreamOutside, let first = graph.chainRoots[name], !window.covers(first) else {
            return warnings
        }
        let head = try await editor.job(first, tenant: window.tenant)
        let timeline = try await editor.timeline(of: head.record, head.job)
        // Each start of the first job during the window runs as far as this job, and stops there.
        let interruptions = window.countStarts(in: timeline)
        if window.plan.catchesUp {
            try await runs.requireApprover(before: [record], caller)
            // In a serial chain, each scheduled time overwrites the data of the previous one.
            let limit = head.job.spec.flow.isSerial ? 1 : MaintenanceWindow.interruptionLimit
            guard interruptions <= limit else {
                throw Problems.windows.tooManyInterruptions(name, interruptions, limit, first)
            }
        }
        return warnings
            + (interruptions > 0 ? [Problems.windows.chainStops(first, name, interruptions)] : [])
    }
}

// The checks on edits that affect timers and pool rate limits.

internal import Documents
internal import Fields
package import LockLease
package import Manifests
internal import Vocabulary

extension Editor {
    /// The number of timers that an edit is checked against; a job may have millions.
    private static let checkedTimers = 200

    /// Refuses a job whose `after` names a job with timers, unless a webhook starts that chain.
    func checkFollowersOfTimers(_ linked: [Replacement]) throws {
        try GatedFeature.hookChains.check(linked, in: fleet)
        for (edit, _) in linked {
            guard let job = edit.job, let timers = job.spec.timers,
                let follower = job.links.followers.keys.min()
            else { continue }
            guard job.spec.hook != nil else {
                throw Problems.timers.jobAfterTimers(follower, edit.key.name)
            }
            guard timers.deadline == nil, timers.groupLimit == nil else {
                throw Problems.timers.chainIgnoresTimerLimits(follower, edit.key.name)
            }
        }
    }

    /// Refuses edits that would leave a job with timers that it cannot start.
    ///
    /// - Complexity: One read of the store if a job loses its timers, and one for each job whose
    ///   parameters or payload requirement change.
    func checkTimers(_ steps: [Replacement], by caller: Caller) async throws {
        try GatedFeature.poolRate.check(steps, in: fleet)
        // Exempt workers: deployed code runs anyway, and a refusal would block all its job updates.
        for step in steps where caller.role != .worker { try await checkWaitingTimers(step) }
        // The jobs that lose their `timers` setting; deleted jobs are not among them.
        let losing = steps.compactMap { edit, former in
            former?.jobSpec?.timers != nil && edit.job.map { $0.spec.timers == nil } == true
                ? former : nil
        }
        guard !losing.isEmpty else { return }
        let summary = try await timerSummary()
        for record in losing {
            let open = summary.jobs[record.uid]?.unsettled ?? 0
            guard open == 0 else { throw Problems.timers.timersLeft(record.key.name, open) }
        }
    }

    /// Refuses an edit that would make one of the job's next timers fail.
    private func checkWaitingTimers(_ step: Replacement) async throws {
        let (edit, record) = step
        guard let new = edit.job?.spec, new.timers != nil, let record, let old = record.jobSpec,
            old.timers != nil,
            old.flow.parameters != new.flow.parameters || old.takesPayload != new.takesPayload
        else { return }
        var refusal: Problem?
        try await store.scanTimers(of: record.uid, .waiting, limit: Self.checkedTimers) {
            timer in
            let inputs = timer.plan.data.inputs
            guard let why = new.validationError(of: inputs, fromTimer: true),
                old.validationError(of: inputs, fromTimer: true) == nil
            else { return true }
            refusal = Problems.timers.timerWouldFail(timer.id.key.text, record.key.name, why)
            return false
        }
        if let refusal { throw refusal }
    }

    /// How many timers each job of the cluster has.
    package func timerSummary() async throws -> TimerSummary {
        try await store.timerSummary()
    }
}

extension PoolSpec {
    /// Decodes a pool's body leniently; `nil` if the pool is deleted.
    package init?(body: [UInt8]?) {
        guard let spec = JSON.parseIfValid(body ?? [])?["spec"] else { return nil }
        self.init(lenient: spec)
    }
}

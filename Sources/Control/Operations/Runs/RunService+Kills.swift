// Killing runs.

internal import LockLease
internal import Manifests
package import Vocabulary

extension RunService {
    /// Kills a run and cancels its next attempt: it gets TERM, its grace period, then KILL.
    ///
    /// The order is recorded in the store, so it applies even if the run's node is unavailable. If
    /// a later run has taken over the run's Kubernetes Pod, that run is killed too, and returned.
    /// If the Pod is unreachable, repeating the kill after 30 seconds closes the run without
    /// confirmation that the Pod has stopped.
    ///
    /// `grace` overrides the job's time between TERM and KILL. For a finished run, only the next
    /// attempt is cancelled, and nothing at all if `grace` is given.
    ///
    /// - Returns: The run with its first kill order, which takes precedence over later ones.
    /// - Throws: If the run does not exist.
    /// - Complexity: One read of the store and one write.
    package func kill(
        _ id: RunID,
        grace: Duration? = nil,
        as caller: Caller
    ) async throws -> RunRecord {
        let requestTime = clock.now
        var run = try await kill(id, grace: grace, cancellingTimer: true, as: caller)
        while let successor = run.values.pod?.successor {
            run = try await kill(successor, grace: grace, cancellingTimer: true, as: caller)
        }
        // The rest abandons an unreachable Pod, if its first kill was long enough ago.
        guard run.outlivesNode, let order = run.kill,
            order.requestedAt.duration(to: requestTime) >= Self.podAbandonTimeout
        else { return run }
        let machine = try await stuckMachine(of: run)
        guard run.isUnwatched || machine != nil else { return run }
        _ = try await submit(.abandon(run.key.job, run.id, machine: machine), of: run.name.name)
        return try await self.run(run.id, of: caller)
    }

    /// The machine on which the Pod of `run` is stuck, if its node reports that.
    private func stuckMachine(of run: RunRecord) async throws -> String? {
        if run.isUnwatched { return nil }
        let profiles = try await store.profiles(of: [run.session])
        return profiles[run.session]?.stuckPods[run.id.text]
    }

    /// The time after a first kill from which a second kill abandons an unreachable Pod.
    private static let podAbandonTimeout = Duration.seconds(30)

    /// Kills one run, and also cancels its timer if `cancellingTimer` is set.
    func kill(
        _ id: RunID,
        grace: Duration? = nil,
        cancellingTimer: Bool,
        as caller: Caller
    ) async throws -> RunRecord {
        try caller.require(.killRun)
        let run = try await run(id, of: caller)
        guard run.state.isOpen || grace == nil else { return run }
        let author = caller.name
        let order = KillOrder(run: run.id, author: author, grace: grace, requestedAt: clock.now)
        let writes = audit("run.kill", run.name.name, by: caller, diff: ["run: \(id)"])
        let marked: RunRecord?
        if let key = run.cause.timer {
            let kill = TimerOrder(.kill(key, order, cancels: cancellingTimer), of: run.key.job)
            _ = try await store.timers(kill, posting: writes)
            // The kill is committed, so a failed read must not fail it.
            var known = run
            if run.state.isOpen { known.kill = run.kill ?? order }
            marked = await ifAvailable { try await store.anyRun(id) } ?? known
        } else {
            marked = try await store.kill(order, posting: writes)
        }
        if run.state.isOpen { await fleet.send(order, to: run.node) }
        return marked ?? run
    }

    /// The run called `id`, unless it is another tenant's.
    package func run(_ id: RunID, of caller: Caller) async throws -> RunRecord {
        guard let run = try await editor.tenancy.run(id, of: caller.tenant),
            caller.filter.admits(run.name.name)
        else { throw Problem.noSuchRun(id) }
        return run
    }
}

internal import Gossip
internal import LockLease
internal import LogSink
internal import MemberAPI
internal import Platform
internal import Synchronization
internal import Vocabulary

/// Keeps each log on two nodes while hosts come and go, by copying those that are on this node.
///
/// Logs are grouped by origin, the node that wrote them, and an origin's candidates are the nodes
/// that may store its logs. Nothing records who holds a log. The candidates are asked, so any step
/// can be repeated.
struct LogRepair: Sendable {
    private static let interval = Duration.seconds(3)
    private static let handOverAttempts = 3

    let holder: LogHolder
    let store: any LeaseStore
    let client: MemberClient
    let members: @Sendable () -> [Member]

    /// Repairs until the task is cancelled; `grace` is how long an absent node is waited for.
    func run(grace: Duration, under monitor: ActivityMonitor) async {
        var schedules: [NodeName: RepairSchedule] = [:]
        var errors: [NodeName: any Error] = [:]
        var tracker = CandidateTracker(grace: grace)
        await monitor.loop(.logRepair, every: Self.interval) {
            let origins = Set(try await holder.origins())
            schedules = schedules.filter { origins.contains($0.key) }
            errors = errors.filter { origins.contains($0.key) }
            tracker.update(members(), at: SystemClock.monotonic)
            var pass = RepairPass(self)
            for origin in origins where !Task.isCancelled && !holder.isLeaving.withLock({ $0 }) {
                let candidates = tracker.candidates(for: origin)
                schedules[origin]?.acceptJoins(in: candidates)
                var schedule = schedules[origin] ?? RepairSchedule(grace: grace)
                let now = SystemClock.monotonic
                let hasChanged = holder.changedOrigins.withLock { $0.remove(origin) } != nil
                guard hasChanged || schedule.isDue(with: candidates, at: now) else { continue }
                let purpose = RepairPass.Purpose.repair(waits: schedule.waitsForAbsent(at: now))
                var outcome = RepairPass.Outcome(isFinal: false)  // Recorded if the copy throws.
                do {
                    outcome = try await pass.copy(origin, to: candidates, for: purpose)
                    errors[origin] = nil
                } catch { errors[origin] = error }
                schedule.record(
                    candidates,
                    isFinished: outcome.isFinal,
                    left: outcome.left,
                    at: SystemClock.monotonic
                )
                schedules[origin] = schedule
            }
            if let why = pass.refusal { monitor.log.warning("copies.not-repaired", ["why": why]) }
            try await lookUpOrigins()
            // Throw even if the failed origin was not due, so that a lasting failure is reported.
            if let error = errors.values.first { throw error }
        }
    }

    /// Looks up the origins of some copies that an earlier release sent or stored.
    private func lookUpOrigins() async throws {
        for file in try holder.copyFiles() {
            let runs = try await file.runsWithoutOrigin(limit: LogHolder.batchLimit)
            for run in runs {
                try await file.setOrigin(store.anyRun(run)?.node, of: [run], replacing: false)
            }
        }
    }

    /// Before shutdown, makes sure that another node has each log; returns the reason on failure.
    ///
    /// It does not use the store, and takes about `limit` at most. The last node of a cluster may
    /// stop with its own logs if it `keepsDisk`.
    func handOver(within limit: Duration, keepsDisk: Bool) async -> String? {
        holder.isLeaving.withLock { $0 = true }
        guard members().aliveNodes.contains(where: { $0.name != holder.name }) else {
            let origins = await ifAvailable { try await holder.origins() } ?? []
            // The disk is needed if it has other nodes' logs, or own logs that would be deleted.
            var isNeeded = origins.contains { $0 != holder.name }
            if !isNeeded, !keepsDisk {
                let ownLogs = await ifAvailable { try await holder.own.heldLogs() } ?? []
                isNeeded = !ownLogs.isEmpty
            }
            return isNeeded ? "no other node is running, so keep this node's disk" : nil
        }
        return await withTaskGroup(of: String?.self) { group in
            group.addTask {
                do { return try await handOver() } catch { return "\(error)" }
            }
            group.addTask {
                await Task.pause(for: limit)
                return "not all logs were sent within \(limit.components.seconds) s"
            }
            defer { group.cancelAll() }
            return await group.next() ?? nil
        }
    }

    /// Hands over the logs of all origins, with retries; returns why any were not taken.
    private func handOver() async throws -> String? {
        // The copies of a departed origin are the likeliest to have no other holder.
        let alive = Set(members().aliveNodes.map(\.name) + [holder.name])
        let all = try await holder.origins()
        var origins = all.filter { !alive.contains($0) } + all.filter { alive.contains($0) }
        var why: String?
        for _ in 0..<Self.handOverAttempts where !origins.isEmpty {
            var pass = RepairPass(self)
            var left = 0
            // This empties `origins`; those with logs left are added again for the next attempt.
            try await exchange(&origins, with: []).attemptEach { origin in
                let candidates = HolderCandidates(for: origin, among: members())
                let outcome = try await pass.copy(origin, to: candidates, for: .handOver)
                left += outcome.left
                if outcome.left > 0 { origins.append(origin) }
            }
            let cause = pass.refusal ?? pass.excluded.values.min() ?? "no node can take them"
            why = left == 0 ? nil : "no other node has \(left) of the logs: \(cause)"
        }
        return why
    }
}

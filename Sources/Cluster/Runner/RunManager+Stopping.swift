// Ends all runs and helper processes when the runner stops.

internal import Platform
internal import Vocabulary

extension RunManager {
    /// How long a stop waits for each clean-up that the next runner could do as well.
    private static let cleanupTimeout = Duration.seconds(5)
    /// How long a stop waits for the log store before unwritten output is dropped.
    private static let logTimeout = Duration.seconds(5)

    /// Lets runs start and continue for `grace`, ends the rest, and returns when all are reported
    /// and their logs closed; later orders are given back.
    ///
    /// Takes at most `grace`, plus the longest delay between TERM and KILL, plus about a minute.
    /// Logs that are still open then are left to the next runner process.
    package func stopAll(grace: Duration) async {
        let end = SystemClock.monotonic + grace
        // Queued runs are already claimed, so no other node will start them.
        await poll(until: end) { waiting.isEmpty }
        isStopping = true
        // This now gives each order back instead of starting it.
        while !waiting.isEmpty { startNext() }
        let remaining = max(.zero, SystemClock.monotonic.duration(to: end))
        // A Pod outlives the runner, but cannot be handed over while it is being created.
        func prepareToLeave(_ run: RunID) -> Bool {
            (runs[run]?.task as? PodRun)?.prepareToLeave() ?? true
        }
        let podsBeingCreated = Set(active.filter { !prepareToLeave($0) })
        for run in active where !podsBeingCreated.contains(run) {
            handle(.shutdown(grace: remaining), for: run)
        }
        await poll(until: end + PodCreation.lifetime + .seconds(5)) {
            podsBeingCreated.allSatisfy(prepareToLeave)
        }
        for run in podsBeingCreated { handle(.shutdown(grace: .zero), for: run) }
        await withCheckedContinuation { continuation in
            stopWaiters.append(continuation)
            releaseStopWaiters()
        }
    }

    /// The ids of the idle SQL helper processes, including those being ended.
    package nonisolated var spareIDs: Set<Int32> { sqlChildren.spareIDs }

    /// Ends the idle SQL helper processes, and returns when their cgroups are removed.
    package func stopSpares() async { await sqlChildren.stopSpares() }

    /// Waits up to 5 s for ended runs' folders to be removed; the next runner removes the rest.
    package func awaitRemovals() async {
        await poll(until: SystemClock.monotonic + Self.cleanupTimeout) { !folders.isRemoving }
    }

    /// Ends podman's background processes; removals that take over 5 s are left to the next runner.
    package func stopPodman() async {
        let deadline = SystemClock.monotonic + Self.cleanupTimeout
        await poll(until: deadline) { containers.processIDs.isEmpty }
        guard let cgroup = containers.cgroup else { return }
        cgroup.kill()
        await poll(until: deadline) { !cgroup.isPopulated }
        cgroup.remove()
    }

    /// Resumes the callers waiting for shutdown, once every run is reported and every log closed.
    func releaseStopWaiters() {
        guard isStopping, runs.isEmpty, !stopWaiters.isEmpty else { return }
        guard logWriter.logs.isEmpty else {
            // An unresponsive sink must not block shutdown forever.
            return schedule(after: Self.logTimeout) { $0.abandonLogs() }
        }
        for waiter in exchange(&stopWaiters, with: []) { waiter.resume() }
    }

    private func abandonLogs() {
        guard isStopping, runs.isEmpty, !logWriter.logs.isEmpty else { return }
        log.warning("log.abandoned", ["count": "\(logWriter.logs.count)"])
        logWriter.logs = [:]
        releaseStopWaiters()
    }
}

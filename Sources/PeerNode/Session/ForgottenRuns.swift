internal import LockLease
internal import Platform
internal import Vocabulary

/// Closes the open runs of this node's session that the node is not tracking.
///
/// Two kinds have definitely not begun, and are released to be claimed again. The first was claimed
/// before a restart: the runner's journal holds every run from before its start until the store
/// records its end, and no session is resumed after a reboot. The second was won by a claim whose
/// response never arrived. Any other run is marked lost, because a store failover may have dropped
/// its completion.
struct ForgottenRuns: Sendable {
    let store: any LeaseStore
    /// Returns the live session, as far as this node knows; `nil` if there is none yet.
    let current: @Sendable () async -> SessionID?
    /// Returns the given open runs that this node is not tracking; `nil` if that is not known yet.
    let unknown: @Sendable ([RunRecord]) async -> [RunRecord]?
    let finish: @Sendable (Completions.Item) -> Void
    let log: DaemonLog
    /// Whether this node claimed the run but never received the store's response.
    var isUnanswered: @Sendable (RunID) async -> Bool = { _ in false }
    /// The delays before each check, since a claim of the previous process may still be in flight
    /// when this one starts.
    var pauses: [Duration] = [.milliseconds(500), .seconds(5), .seconds(30)]
    /// The delay before a failed check is retried.
    var interval = Duration.seconds(1)

    /// Closes the untracked runs of `session` after each of the ``pauses``, retrying each check
    /// until it succeeds or another session is live.
    func close(of session: SessionID) async {
        var reported: Set<RunID> = []
        for pause in pauses {
            await Task.pause(for: pause)
            while true {
                let live = await current()
                guard !Task.isCancelled, live == nil || live == session else { return }
                if live != nil, let forgotten = await untrackedRuns(for: session) {
                    for record in forgotten where reported.insert(record.id).inserted {
                        report(record, unstarted: "its node was restarted just after claiming it")
                    }
                    break
                }
                await Task.pause(for: interval)
            }
        }
    }

    /// Periodically closes the live session's untracked runs, until cancelled.
    ///
    /// A run must be found by two consecutive checks, which rules out a claim still in flight.
    func watch(every interval: Duration, under monitor: ActivityMonitor) async {
        var suspects: Set<RunID> = []
        await monitor.loop(.forgottenRuns, every: interval) {
            guard let session = await current(), let found = await untrackedRuns(for: session)
            else {
                return
            }
            for record in found where suspects.contains(record.id) {
                let why =
                    await isUnanswered(record.id)
                    ? "its node never received the response to its claim" : nil
                report(record, unstarted: why)
            }
            suspects = Set(found.map(\.id))
        }
    }

    /// Returns the untracked open runs of `session`, or `nil` if they cannot be determined now.
    private func untrackedRuns(for session: SessionID) async -> [RunRecord]? {
        var filter = RunFilter()
        filter.session = session
        filter.states = [.open]
        filter.limit = 1_000
        do throws(StoreError) {
            let found = await unknown(try await store.runs(filter))
            guard let found, !found.isEmpty else { return found }
            // A run that has ended since the first read is unknown here too.
            let stillOpen = Set(try await store.runs(filter).map(\.id))
            return found.filter { stillOpen.contains($0.id) }
        } catch {
            log.debug("runs.unavailable", ["error": "\(error)"])
            return nil
        }
    }

    /// Closes a run; `why` is the reason it has definitely not begun, or `nil` if it may have.
    private func report(_ record: RunRecord, unstarted why: String?) {
        log.warning("run.forgotten", ["run": record.id.text, "job": record.name.name])
        var completion = Completion(
            run: record.id,
            fence: record.fence,
            state: why == nil ? .lost : .returned,
            exit: nil,
            ending: why.map { RunEnding(Reasons.endings.notStarted($0)) }
                ?? RunEnding(Reasons.endings.unknownToNode(), unconfirmedEnd: .nodeSilent),
            retryDelay: .zero
        )
        // A record does not say whether other jobs run after this one, so assume that some do.
        completion.lane = .flows(tenant: record.name.tenant)
        finish(Completions.Item(session: record.session, completion: completion))
    }
}

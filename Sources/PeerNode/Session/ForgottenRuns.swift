// Which runs have been claimed here, and are unknown here.

internal import LockLease
internal import Platform
internal import Vocabulary

/// Closes the open runs of this node's session that nobody here has.
///
/// Two kinds have surely not begun, and are given back. One was claimed before a restart: the
/// runner's journal has every run from before its start until the store has its end, and no session
/// is resumed after a reboot. The other was won by a claim whose answer never came. Any other is
/// lost, because a failover of the store may have forgotten its end.
struct ForgottenRuns: Sendable {
    let store: any LeaseStore
    /// The session that lives, as far as is known here; `nil`: none yet.
    let current: @Sendable () async -> SessionID?
    /// Those of open runs that nobody here has; `nil`: that cannot be told now.
    let unknown: @Sendable ([RunRecord]) async -> [RunRecord]?
    let finish: @Sendable (Completions.Item) -> Void
    let log: DaemonLog
    var isUnanswered: @Sendable (RunID) async -> Bool = { _ in false }
    /// The pauses before each look: a claim of the former life may still be on its way to the
    /// store when this one begins.
    var pauses: [Duration] = [.milliseconds(500), .seconds(5), .seconds(30)]
    /// The pause before a look that has failed is repeated.
    var interval = Duration.seconds(1)

    /// Looks as often as there are ``pauses``, each time until it is known what is forgotten, or
    /// another session lives.
    func close(of session: SessionID) async {
        var reported: Set<RunID> = []
        for pause in pauses {
            await Task.pause(for: pause)
            while true {
                let living = await current()
                guard !Task.isCancelled, living == nil || living == session else { return }
                if living != nil, let forgotten = await look(for: session) {
                    for record in forgotten where reported.insert(record.id).inserted {
                        report(
                            record,
                            of: session,
                            unstarted: "its node was restarted just after claiming it"
                        )
                    }
                    break
                }
                await Task.pause(for: interval)
            }
        }
    }

    /// Looks again and again, until it is cancelled, for runs of the living session that nobody
    /// here has: a run that two looks in a row have found is no claim on its way.
    func watch(every interval: Duration, under monitor: ActivityMonitor) async {
        var suspects: Set<RunID> = []
        await monitor.loop("forgotten-runs", every: interval) {
            guard let session = await current(), let found = await look(for: session) else {
                return
            }
            for record in found where suspects.contains(record.id) {
                let why =
                    await isUnanswered(record.id) ? "its node has not heard of its claim" : nil
                report(record, of: session, unstarted: why)
            }
            suspects = Set(found.map(\.id))
        }
    }

    /// `nil`: it cannot be told now.
    private func look(for session: SessionID) async -> [RunRecord]? {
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

    /// `why`: The reason why the run has surely not begun; `nil` if it may have.
    private func report(
        _ record: RunRecord,
        of session: SessionID,
        unstarted why: String?
    ) {
        log.warning("run.forgotten", ["run": record.id.text, "job": record.name.name])
        var completion = Completion(
            run: record.id,
            fence: record.fence,
            state: why == nil ? .lost : .returned,
            exit: nil,
            ending: why.map { RunEnding(Reasons.endings.notStarted($0)) }
                ?? RunEnding(Reasons.endings.unknownToNode(), doubt: .nodeSilent),
            retryDelay: .zero
        )
        // A record does not tell whether other jobs follow.
        completion.lane = .flows(tenant: record.name.tenant)
        finish(Completions.Item(session: session, completion: completion))
    }
}

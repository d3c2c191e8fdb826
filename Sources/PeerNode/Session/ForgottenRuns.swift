// Which runs have been claimed here, and are unknown here.

internal import LockLease
internal import Platform
internal import Vocabulary

/// Gives back what was claimed and never ordered, and so was not started.
///
/// The node's former life may have claimed it, or an error may have hidden that a claim was made.
/// Such a run has surely not begun: the runner's journal has every run from before its start until
/// the store has its end, and a session is never resumed after a reboot, which could lose that file.
struct ForgottenRuns: Sendable {
    let store: any LeaseStore
    /// The session that lives, as far as is known here; `nil`: none yet.
    let current: @Sendable () async -> SessionID?
    /// Those of open runs that nobody here has; `nil`: that cannot be told now.
    let unknown: @Sendable ([RunRecord]) async -> [RunRecord]?
    let finish: @Sendable (Completions.Item) -> Void
    let log: DaemonLog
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
            try? await Task.sleep(for: pause)
            while true {
                let living = await current()
                guard !Task.isCancelled, living == nil || living == session else { return }
                if living != nil, let forgotten = await look(for: session) {
                    for record in forgotten where reported.insert(record.id).inserted {
                        report(record, of: session)
                    }
                    break
                }
                try? await Task.sleep(for: interval)
            }
        }
    }

    /// Looks again and again, until it is cancelled, for runs of the living session that nobody
    /// here has: a run that two looks in a row have found is no claim on its way.
    func watch(every interval: Duration) async {
        var suspects: Set<RunID> = []
        while !Task.isCancelled {
            try? await Task.sleep(for: interval)
            guard let session = await current(), let found = await look(for: session) else {
                continue
            }
            for record in found where suspects.contains(record.id) {
                report(record, of: session, "its node has not heard of its claim")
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

    private func report(
        _ record: RunRecord,
        of session: SessionID,
        _ reason: String = "its node was restarted just after claiming it"
    ) {
        log.warning("run.forgotten", ["run": record.id.text, "job": record.name.name])
        var completion = Completion(
            run: record.id,
            fence: record.fence,
            state: .returned,
            exit: nil,
            ending: RunEnding(Reasons.endings.notStarted(reason)),
            retryDelay: .zero
        )
        // A record does not tell whether other jobs follow.
        completion.lane = .flows(tenant: record.name.tenant)
        finish(Completions.Item(session: session, completion: completion))
    }
}

// Saves and resumes a node's session, and closes orphaned runs.

internal import LockLease
internal import Membership
internal import Platform
internal import Vocabulary

extension NodeContext {
    /// Maintains the session, resuming that of this node's previous process if it is still alive.
    func maintainSession() async {
        let former = await formerSession()
        await withTaskGroup(of: Void.self) { group in
            group.addTask { await forgottenRuns.watch(every: .seconds(30), under: monitor) }
            if let resumed = former?.resumable {
                group.addTask { await forgottenRuns.close(of: resumed) }
            }
            // Accepting a restored store ends all sessions, and may have put the cluster on hold.
            await sessions.run(after: former, beforeOpening: catchUpWithHold)
            group.cancelAll()
        }
    }

    /// Closes the runs that the store lists as open on this node, but that are not running here.
    private var forgottenRuns: ForgottenRuns {
        ForgottenRuns(
            store: store,
            current: { await sessions.current },
            unknown: { await unknownRuns(among: $0) },
            // Queue this behind the runner's reports, so that a run's real completion goes first.
            finish: { eventQueue.post(.dispatcher(.finish($0))) },
            log: log,
            isUnanswered: { await dispatcher.isUnconfirmed($0) }
        )
    }

    /// The runs in `open` that are neither running here nor being reported; `nil` if not yet known.
    private func unknownRuns(among open: [RunRecord]) async -> [RunRecord]? {
        guard let idle = await dispatcher.unknownRuns(among: open, within: .seconds(30)) else {
            return nil
        }
        var unknown: [RunRecord] = []
        for run in idle where await !completions.has(run.id) { unknown.append(run) }
        return unknown
    }

    /// Returns the previous process's session, waiting until the store's identity is known.
    private func formerSession() async -> FormerSessions? {
        let file = SessionFile(dataFolder: settings.member.dataFolder)
        guard file.exists else { return nil }
        while !Task.isCancelled {
            if let identity = await ifSuccessful({ try await store.identify() }) {
                do { return try file.former(at: identity.id) } catch {
                    // Waiting would not repair it. The former session's runs end as lost.
                    log.error("session.unreadable", ["error": "\(error)"])
                    return nil
                }
            }
            // Keep waiting, because opening a new session would end the runs of the previous one.
            await Task.pause(for: settings.session.reopenInterval)
        }
        return nil
    }

    /// Saves each session for the next process, and has the runner hold the session's lock file so
    /// that the node does not seem dead while it restarts.
    ///
    /// Failures are retried at the next renewal.
    func saveSessions() async {
        let file = SessionFile(dataFolder: settings.member.dataFolder)
        var saved: SessionID?
        await saveSessionTask.run { session in
            guard saved != session || !file.exists else { return }
            do {
                let earlier = await sessions.ownSessions.filter { $0 != session }
                try file.write(session, after: earlier, at: await store.identify().id)
                saved = session
            } catch {
                log.warning("session.unnoted", ["error": "\(error)"])
            }
            await runner.hold(await store.holdFile(of: session))
        }
    }
}

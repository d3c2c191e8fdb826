// Keeps this node from claiming runs while the cluster is on hold.

internal import JobList
internal import LockLease
internal import Manifests
internal import Operations
internal import Platform
internal import Vocabulary

extension NodeContext {
    /// Tells the dispatcher of each hold and release, until cancelled; it must begin as held.
    func followHold() async {
        var isCurrent = false
        var logged: ClusterHold?
        await monitor.loop(.clusterHold, every: .zero) {
            if !isCurrent { try await catchUpWithHold() }
            isCurrent = true
            let seen = await replica.position().revision
            let hold = try await replica.hold()
            if let hold, hold != logged {
                log.warning("cluster.held", ["reason": hold.reason.sanitized])
            }
            logged = hold
            if await dispatcher.isHeld != (hold != nil) {
                await dispatcher.handle(.held(hold != nil))
                // A node begins as held, and must accept workers as soon as it is ready.
                await publishStatus()
            }
            try await waitForKeyringChange(after: seen)
        }
    }

    /// Ensures that the replica and the dispatcher know of a hold that the store has now.
    ///
    /// The replica may be older than the hold. After a restore it may also be newer, and of a
    /// history that the store no longer has.
    func catchUpWithHold() async throws(StoreError) {
        guard try await store.object(ClusterHold.key)?.isDeleted == false else { return }
        guard case .current = await tailer.catchUp() else {
            throw .unavailable("the cluster is on hold, and the job list could not be updated")
        }
        await dispatcher.handle(.held(true))
    }

    /// Returns at the next change of a keyring, the kind that stores a hold, or after 3 s.
    private func waitForKeyringChange(after revision: Revision) async throws {
        let cursor = feed.cursor(since: revision, filter: FeedFilter(kinds: [.keyring]))
        try await withTaskCancellationHandler {
            do throws(FeedError) { _ = try await cursor.next(timeout: .seconds(3)) } catch {
                // Any other error says that the list was replaced, so it has to be read again.
                if case .unavailable = error { throw error }
            }
        } onCancel: {
            cursor.cancel()
        }
    }
}

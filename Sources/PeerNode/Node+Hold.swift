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
        await monitor.loop("cluster-hold", every: .zero) {
            // This node's copy of the job list may be older than a hold.
            if !isCurrent, let stored = try await store.object(ClusterHold.key) {
                try await operations.editor.catchUp(to: stored.revision)
            }
            isCurrent = true
            let seen = await replica.position().revision
            let hold = try await replica.hold()
            if let hold, hold != logged {
                log.warning("cluster.held", ["reason": hold.reason.sanitized])
            }
            logged = hold
            if await dispatcher.isHeld != (hold != nil) {
                await dispatcher.handle(.held(hold != nil))
            }
            try await waitForKeyringChange(after: seen)
        }
    }

    /// Returns at the next change that may be a hold's, or after three seconds.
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

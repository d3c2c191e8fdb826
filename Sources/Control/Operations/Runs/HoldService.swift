// Puts the whole cluster on hold, and releases it.

internal import Gossip
package import JobList
package import LockLease
package import Manifests
package import Vocabulary

/// Holds and releases the cluster; runs in progress continue.
package struct HoldService: OperationService {
    package let editor: Editor

    /// Holds the cluster for `reason`, or releases it for `nil`; repeating either changes nothing.
    ///
    /// - Returns: The revision of the job list that includes the change.
    /// - Throws: If a member of an earlier release, which would ignore a hold, is running.
    package func set(reason: String?, as caller: Caller) async throws -> Revision {
        try caller.require(.holdCluster)
        if reason != nil { try editor.requireSupport(for: .clusterHold) }
        let present = try await store.object(ClusterHold.key)
        guard ClusterHold(present)?.reason != reason else {
            return try await editor.storeRevision()
        }
        let (edit, audit) = Self.change(to: reason, by: caller.source, at: clock.now)
        return try await editor.commit([edit], as: caller, posting: [audit]).position.revision
    }

    /// Holds the cluster of `store`, for commands that work without a master.
    package static func hold(
        in store: any LeaseStore,
        because reason: String,
        by source: AuditSource,
        at now: Instant
    ) async throws(StoreError) {
        let (edit, audit) = change(to: reason, by: source, at: now)
        _ = try await store.commit([edit], id: .random, author: source.name, posting: [audit])
    }

    private static func change(
        to reason: String?,
        by source: AuditSource,
        at now: Instant
    ) -> (ObjectEdit, LedgerWrite) {
        let change: ObjectEdit.Change =
            reason.map { .put(body: ClusterHold.body(reason: $0), policy: nil) } ?? .delete
        let uid = Editor.newUID()
        let action = reason == nil ? "cluster.release" : "cluster.hold"
        let diff = reason.map { ["reason: \($0)"] } ?? []
        return (
            ObjectEdit(key: ClusterHold.key, expecting: .any, uid: uid, change: change),
            .audit(AuditEntry(action, "cluster", by: source, at: now, diff: diff))
        )
    }
}

extension Replica {
    /// The cluster's hold, as far as this member knows.
    package nonisolated func hold() async throws -> ClusterHold? {
        ClusterHold(try await object(ClusterHold.key))
    }
}

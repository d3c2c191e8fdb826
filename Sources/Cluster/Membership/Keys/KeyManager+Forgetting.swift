// Removes the registration of a node or master from the store, without rotating the cluster's keys.

package import LockLease
internal import Manifests
package import Vocabulary

extension KeyManager {
    /// Unregisters the member of `record`, and ends its drain, which a new host must not inherit.
    ///
    /// A member that starts again registers again, unless it was removed with a change of keys.
    ///
    /// - Throws: ``StoreError/conflict`` if the registration has changed since it was read.
    package func forget(
        _ name: NodeName,
        registeredAs record: ObjectRecord?,
        audit: AuditEntry? = nil
    ) async throws(StoreError) {
        guard MemberRemoval(record) == nil else { return }  // It has already been removed.
        // Gossip lists a non-ephemeral member for another day, so a mark is stored that hides it.
        let isEphemeral = record.flatMap { MemberDocument($0.body) }?.isEphemeral == true
        let body = isEphemeral ? nil : MemberRemoval.forgotten.body
        var edits = [
            Self.edit(MemberDocument.key(of: name), body, expecting: Self.unchanged(record))
        ]
        if let drain = try await store.object(NodeDocument.key(of: name)), !drain.isDeleted {
            edits.append(Self.edit(drain.key, nil, expecting: Self.unchanged(drain)))
        }
        try await commit(edits, audit: audit)
    }

    /// Deletes the record that hides a forgotten member from listings, unless it has changed since.
    package func deleteMark(_ record: ObjectRecord) async throws(StoreError) {
        do {
            try await commit([Self.edit(record.key, nil, expecting: Self.unchanged(record))])
        } catch {
            guard case .conflict = error else { throw error }
        }
    }
}

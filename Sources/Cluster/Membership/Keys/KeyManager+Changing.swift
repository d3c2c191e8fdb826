// Changes the key ring (the cluster's encryption keys) in the store, on a request to a master.

package import LockLease
package import Sealing
package import Vocabulary
internal import Platform

/// Why a change of keys did not happen.
package enum KeyChangeError: Error, Equatable, Sendable {
    case ring(KeyRingError)
    case store(StoreError)
    /// This master cannot decrypt the store's key ring.
    case lacking
    /// Concurrent changes to the ring made every attempt conflict.
    case contended
}

extension KeyManager {
    private static let attemptLimit = 5

    /// Applies `change` to the store's ring, and encrypts the result for every member.
    ///
    /// `change` is called again on the newer ring after a conflict.
    ///
    /// - Returns: The current ring, which is unchanged if `change` changes nothing.
    /// - Throws: The error of `change`, or why the store's ring could not be replaced.
    package func change(
        audit: AuditEntry? = nil,
        _ change: (KeyRing) throws(KeyRingError) -> KeyRing
    ) async throws(KeyChangeError) -> KeyRing {
        try await replaceRing(audit: audit) { ring, _ throws(KeyRingError) in try change(ring) }
    }

    /// Adds a key that is not active yet, and encrypts it for every member.
    ///
    /// An existing pending key is kept instead, unless a member in `forgetting` has received it.
    /// Those members receive no more keys, unless they register again. `audit` is written in the
    /// same commit.
    ///
    /// - Returns: The current ring, whose last key is the pending one.
    /// - Throws: Why no key can be added, or why the store's ring could not be replaced.
    package func add(
        _ key: SecretKey,
        forgetting: Set<NodeName> = [],
        at now: Instant,
        by author: String,
        audit: AuditEntry? = nil
    ) async throws(KeyChangeError) -> KeyRing {
        try await replaceRing(forgetting: forgetting, audit: audit) {
            ring,
            holders throws(KeyRingError) in
            forgetting.isDisjoint(with: holders)
                ? try ring.adding(key, at: now, by: author).ring
                : try ring.replacingWaiting(with: key, at: now, by: author).ring
        }
    }

    /// Marks the member `name` as removed, and in the same commit adds a key that it is not given.
    ///
    /// - Returns: The ring as it is now; its last key is the new one, and is not in use yet.
    package func remove(
        _ name: NodeName,
        at now: Instant,
        by author: String,
        audit: AuditEntry? = nil
    ) async throws(KeyChangeError) -> KeyRing {
        try await replaceRing(removing: name, audit: audit) { ring, _ throws(KeyRingError) in
            try ring.replacingWaiting(with: .random(), at: now, by: author).ring
        }
    }

    /// Replaces the ring, retrying on conflicts; `change` also receives the ring's recipients.
    private func replaceRing(
        forgetting: Set<NodeName> = [],
        removing removed: NodeName? = nil,
        audit: AuditEntry?,
        _ change: (KeyRing, Set<NodeName>) throws(KeyRingError) -> KeyRing
    ) async throws(KeyChangeError) -> KeyRing {
        for _ in 0..<Self.attemptLimit {
            let (ring, record, holders) = try await storeRing()
            let next: KeyRing
            do throws(KeyRingError) { next = try change(ring, holders) } catch {
                throw .ring(error)
            }
            if next == ring, forgetting.isEmpty { return ring }
            do throws(StoreError) {
                try await reencrypt(from: ring, to: next)
                try await commit(
                    try await edits(next, over: record, forgetting: forgetting, removing: removed),
                    audit: audit
                )
                install(next)
                // A master unaware of the active key may have encrypted more values meanwhile.
                do { try await reencrypt(from: ring, to: next) } catch {
                    log.warning("keys.not-resealed", ["why": "\(error)"])
                }
                return next
            } catch {
                guard case .conflict = error else { throw .store(error) }
            }
        }
        throw .contended
    }

    /// Fetches, installs and returns the store's ring, or this master's own if the store has none.
    private func storeRing() async throws(KeyChangeError) -> (
        KeyRing, ObjectRecord?, recipients: Set<NodeName>
    ) {
        do throws(StoreError) {
            try await fetch()
            guard let record = try await ringRecord() else { return (keys.ring, nil, []) }
            let encrypted = ifValid { try EncryptedRing(body: record.body) }
            // An older ring means that the store was restored, so ours overwrites it.
            if let encrypted, encrypted.version <= keys.ring.version,
                encrypted.cluster == keys.ring.clusterFingerprint
            {
                return (keys.ring, record, Set(encrypted.recipients.keys))
            }
        } catch {
            throw .store(error)
        }
        throw .lacking  // The store's ring is invalid, another cluster's, or still newer than ours.
    }

    /// The edits that store `ring` for the remaining members, and unregister the others.
    private func edits(
        _ ring: KeyRing,
        over record: ObjectRecord?,
        forgetting: Set<NodeName>,
        removing removed: NodeName?
    ) async throws(StoreError) -> [ObjectEdit] {
        var members = try await recipients()
        var edits: [ObjectEdit] = []
        for name in forgetting.sorted() where members.removeValue(forKey: name) != nil {
            edits.append(Self.edit(MemberDocument.key(of: name), nil, expecting: .any))
        }
        if let removed {
            members[removed] = nil
            // The previous ring is the last one that the member can have received.
            let body = MemberRemoval(ringVersion: ring.version - 1).body
            edits.append(Self.edit(MemberDocument.key(of: removed), body, expecting: .any))
        }
        return edits + [edit(ring, to: members, over: record)]
    }
}

// A cluster's key ring: one key encrypts, and all keys decrypt.

package import Sealing
package import Vocabulary

/// The number of a key in its ring, written on every packet; 0 stands for no key at all.
package struct KeyID: Hashable, Comparable, Sendable, CustomStringConvertible {
    package let rawValue: UInt8

    package init(_ rawValue: UInt8) {
        self.rawValue = rawValue
    }

    package static let unkeyed = Self(0)
    package static let first = Self(1)

    package static func < (lhs: Self, rhs: Self) -> Bool { lhs.rawValue < rhs.rawValue }
    package var description: String { "\(rawValue)" }
}

/// A cluster's keys, in the order they were added.
///
/// A ring is replaced as a whole, and the one with the greater version wins.
package struct KeyRing: Equatable, Sendable {
    package static let limit = 8

    package struct Entry: Equatable, Sendable {
        package let id: KeyID
        package let key: SecretKey
        package let addedAt: Instant
        package let author: String
    }

    /// A key's stage in the rotation.
    package enum Stage: String, Sendable {
        /// Newer than the active key; some members may not have it yet.
        case waiting
        case used
        /// Older than the active key; packets encrypted with it may still be in flight.
        case retired
    }

    /// The cluster's id, which stays the same across key changes.
    package let clusterID: String
    /// Increases with each change; 0 for a ring that was made from a single key.
    package let version: Int64
    package let entries: [Entry]
    /// The id of the active key, which encrypts; always one of `entries`.
    package let used: KeyID
}

extension KeyRing {
    /// The ring of a cluster that has never changed its key.
    package init(first key: SecretKey) {
        self.init(first: key, clusterID: ClusterIdentity.text(of: key))
    }

    package init(first key: SecretKey, clusterID: String) {
        let entry = Entry(id: .first, key: key, addedAt: .epoch, author: "")
        self.init(clusterID: clusterID, version: 0, entries: [entry], used: .first)
    }

    /// A ring for one machine only, whose key is derived from the cluster's name.
    ///
    /// It keeps nothing secret, but separates clusters on the same machine.
    package init(keyless clusterID: String) {
        let emptyHash = Hashing.blake2b([], length: SecretKey.length, key: [])
        guard let base = SecretKey(bytes: emptyHash) else {
            preconditionFailure("32 bytes are a key")
        }
        let key = Hashing.derive(base, purpose: "rota cluster \(clusterID)")
        let entry = Entry(id: .unkeyed, key: key, addedAt: .epoch, author: "")
        self.init(clusterID: clusterID, version: 0, entries: [entry], used: .unkeyed)
    }

    package subscript(id: KeyID) -> Entry? { entries.first { $0.id == id } }

    package var activeKey: SecretKey {
        guard let entry = self[used] else { preconditionFailure("key \(used) is not in its ring") }
        return entry.key
    }

    package func stage(of id: KeyID) -> Stage? {
        guard let index = entries.firstIndex(where: { $0.id == id }),
            let current = entries.firstIndex(where: { $0.id == used })
        else { return nil }
        if index == current { return .used }
        return index > current ? .waiting : .retired
    }

    /// 16 hexadecimal digits that identify the cluster and reveal nothing about its keys.
    package var clusterFingerprint: String {
        String(Hashing.digest(Array(clusterID.utf8)).description.prefix(16))
    }

    // Changes.

    /// Returns the ring with `key` appended as the pending key, and that key's id.
    ///
    /// An existing pending key is returned instead, so that two calls add only one key.
    package func adding(
        _ key: SecretKey,
        at now: Instant,
        by author: String
    ) throws(KeyRingError) -> (ring: KeyRing, id: KeyID) {
        if let waiting = entries.last, stage(of: waiting.id) == .waiting {
            return (self, waiting.id)
        }
        return try replacingWaiting(with: key, at: now, by: author)
    }

    /// Returns the ring with `key` replacing any pending key, and the new key's id.
    ///
    /// The replaced key's id is not reused, since a member with the old ring would confuse the two.
    package func replacingWaiting(
        with key: SecretKey,
        at now: Instant,
        by author: String
    ) throws(KeyRingError) -> (ring: KeyRing, id: KeyID) {
        let kept = entries.filter { stage(of: $0.id) != .waiting }
        guard kept.count < Self.limit else { throw .full(oldest: kept[0].id) }
        let entry = Entry(id: freeID, key: key, addedAt: now, author: author)
        return (next(kept + [entry], used), entry.id)
    }

    /// Returns the ring with key `id` as the active key.
    package func using(_ id: KeyID) throws(KeyRingError) -> KeyRing {
        guard self[id] != nil else { throw .noSuchKey(id, have: entries.map(\.id)) }
        return id == used ? self : next(entries, id)
    }

    package func removing(_ id: KeyID) throws(KeyRingError) -> KeyRing {
        guard self[id] != nil else { throw .noSuchKey(id, have: entries.map(\.id)) }
        guard id != used else { throw .inUse(id) }
        return next(entries.filter { $0.id != id }, used)
    }

    private func next(_ entries: [Entry], _ used: KeyID) -> KeyRing {
        KeyRing(clusterID: clusterID, version: version + 1, entries: entries, used: used)
    }

    /// The next unused id after the newest key's, wrapping from 255 to 1.
    private var freeID: KeyID {
        let taken = Set(entries.map(\.id.rawValue))
        var number = entries.last?.id.rawValue ?? 0
        repeat { number = number == .max ? 1 : number + 1 } while taken.contains(number)
        return KeyID(number)
    }
}

/// Why a ring cannot be changed or parsed.
package enum KeyRingError: Error, Equatable, Sendable, CustomStringConvertible {
    case noSuchKey(KeyID, have: [KeyID])
    case inUse(KeyID)
    case full(oldest: KeyID)
    /// A file or document is not a valid ring; the reason omits its contents.
    case unreadable(String)
    /// The ring belongs to another cluster; both clusters are given by fingerprint.
    case otherCluster(theirs: String, ours: String)

    /// Runs `read`, and reports any error as an unreadable ring.
    static func reading<Value>(_ read: () throws -> Value) throws(Self) -> Value {
        do { return try read() } catch { throw .unreadable("\(error)") }
    }

    package var description: String {
        switch self {
        case .noSuchKey(let id, let have):
            "there is no key \(id); the keys are \(have.map(\.description).joined(separator: ", "))"
        case .inUse(let id): "key \(id) is in use: packets are encrypted with it"
        case .full(let oldest):
            """
            the key ring already has the maximum of \(KeyRing.limit) keys; remove one, such as \
            \(oldest)
            """
        case .unreadable(let why): "cannot read the key ring: \(why)"
        case .otherCluster(let theirs, let ours):
            "the keys are for cluster \(theirs), but this member belongs to cluster \(ours)"
        }
    }
}

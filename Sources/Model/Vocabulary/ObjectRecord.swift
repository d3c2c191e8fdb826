// Entries of the replicated job list: the form in which objects are gossiped and stored.

package enum ObjectKind: String, CaseIterable, Hashable, Comparable, Sendable {
    case job
    case calendar
    case channel
    case template
    case pool
    case token
    case node
    /// A member's addresses and public key, by which other members identify it.
    case member
    /// The cluster's keys, encrypted with each member's public key.
    case keyring
    /// A rule for which recipients are notified of which incidents.
    case policy
    /// A tenant's encrypted password or key.
    case secret

    package static func < (lhs: Self, rhs: Self) -> Bool { lhs.rawValue < rhs.rawValue }
}

/// The name of an object: `(tenant, kind, name)`.
package struct ObjectKey: Hashable, Comparable, Sendable {
    package static let nameBytes = 127
    /// The tenant used when none is specified.
    package static let defaultTenant = "default"

    package let tenant: String
    package let kind: ObjectKind
    package let name: String

    package init(tenant: String, kind: ObjectKind, name: String) {
        self.tenant = tenant
        self.kind = kind
        self.name = name
    }

    package static func < (lhs: Self, rhs: Self) -> Bool {
        (lhs.tenant, lhs.kind, lhs.name) < (rhs.tenant, rhs.kind, rhs.name)
    }

    /// Whether `name` is valid for a new object: `[a-z0-9][a-z0-9._/-]{0,126}`, with no empty, `.`
    /// or `..` segment.
    ///
    /// Clients and proxies remove such segments from URLs (RFC 3986, 6.2.2.3), and would reach
    /// another object.
    package static func isValid(name: String) -> Bool {
        guard name.utf8.first?.isLowercaseOrDigit == true, name.utf8.count <= Self.nameBytes else {
            return false
        }
        let segments = name.split(separator: "/", omittingEmptySubsequences: false)
        return !segments.contains { ["", ".", ".."].contains($0) }
            && name.utf8.allSatisfy { $0.isLowercaseOrDigit || "._/-".utf8.contains($0) }
    }
}

extension ObjectKey: CustomStringConvertible {
    package var description: String { "\(tenant)/\(kind.rawValue)/\(name)" }
}

/// One state of one object, as committed.
package struct ObjectRecord: Equatable, Sendable {
    package var key: ObjectKey
    package var uid: UID
    package var version: Version
    /// The commit that produced this state.
    package var revision: Revision
    package var isDeleted: Bool
    /// Canonical JSON; empty for a deleted object.
    package var body: [UInt8]
    /// The digest of `body`; a node runs only a body that matches.
    package var digest: Digest
    package var createdAt: Instant
    package var updatedAt: Instant
    /// The author of the edit, for display.
    package var author: String

    package init(
        key: ObjectKey,
        uid: UID,
        version: Version,
        revision: Revision,
        isDeleted: Bool,
        body: [UInt8],
        digest: Digest,
        createdAt: Instant,
        updatedAt: Instant,
        author: String
    ) {
        self.key = key
        self.uid = uid
        self.version = version
        self.revision = revision
        self.isDeleted = isDeleted
        self.body = body
        self.digest = digest
        self.createdAt = createdAt
        self.updatedAt = updatedAt
        self.author = author
    }
}

/// Everything one commit changed, chained to the commit before it so that a gap is visible.
package struct ChangeBatch: Equatable, Sendable {
    package var previous: Position
    package var position: Position
    /// The changed records; there is at least one, and all carry `position.revision`.
    package var records: [ObjectRecord]

    package init(previous: Position, position: Position, records: [ObjectRecord]) {
        self.previous = previous
        self.position = position
        self.records = records
    }
}

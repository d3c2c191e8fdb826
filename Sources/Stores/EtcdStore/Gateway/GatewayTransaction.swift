// The conditions and operations of an etcd transaction, as plain values.

internal import Vocabulary

/// A key of etcd's flat space; keys sort by their bytes.
struct EtcdKey: Hashable, Comparable, Sendable {
    let bytes: [UInt8]

    init(_ bytes: [UInt8]) {
        self.bytes = bytes
    }

    init(_ text: String) {
        bytes = Array(text.utf8)
    }

    static func < (lhs: Self, rhs: Self) -> Bool {
        lhs.bytes.lexicographicallyPrecedes(rhs.bytes)
    }

    /// The smallest key that sorts after this one.
    var successor: Self { Self(bytes + [0]) }

    /// The first key after all keys with this prefix; if there is none, a zero byte, which to etcd
    /// means no end.
    var prefixEnd: [UInt8] {
        var end = bytes
        while let last = end.popLast() {
            if last < 0xFF { return end + [last + 1] }
        }
        return [0]
    }
}

extension EtcdKey: CustomStringConvertible {
    var description: String { String(decoding: bytes, as: UTF8.self) }
}

/// One key, or keys in `[start, end)`, in order.
struct KeyRange: Equatable, Sendable {
    var start: EtcdKey
    /// The exclusive end of the range; `nil` selects only `start`.
    var end: [UInt8]?
    /// The maximum number of entries to return; 0 means no limit.
    var limit = 0
    var content = Content.values
    /// The revision to read at; 0: the newest.
    var revision: Int64 = 0
    /// Leaves out the entries that were last written before this revision, but counts them.
    var writtenSince: Int64 = 0

    enum Content: Equatable, Sendable {
        case values
        case keysOnly
        /// No entries, just how many there are.
        case countOnly
    }

    static func one(_ key: EtcdKey) -> Self { Self(start: key) }

    /// The keys that begin with `prefix`, from `first` on if it is among them.
    static func all(
        under prefix: EtcdKey,
        from first: EtcdKey? = nil,
        limit: Int = 0,
        _ content: Content = .values
    ) -> Self {
        Self(start: first ?? prefix, end: prefix.prefixEnd, limit: limit, content: content)
    }
}

/// A condition on one key, or on every key of a range.
enum KeyCondition: Equatable, Sendable {
    /// The key was last written at this revision; 0 means that it does not exist.
    case modified(EtcdKey, at: Int64)
    /// The key was last written at another revision, or is not there.
    case changed(EtcdKey, since: Int64)
    case exists(EtcdKey)
    /// The key is there, with this value.
    case value(EtcdKey, [UInt8])
    /// The key was written this many times since it was made.
    case version(EtcdKey, Int64)
    /// No key is in the range.
    case isEmpty(KeyRange)

    static func isAbsent(_ key: EtcdKey) -> Self { .modified(key, at: 0) }
}

enum KeyOperation: Equatable, Sendable {
    case put(EtcdKey, [UInt8], lease: Int64 = 0)
    /// Writes a key's own value once more, which raises its version.
    case touch(EtcdKey)
    case delete(EtcdKey)
    case deleteAll(KeyRange)
    case read(KeyRange)
    case nested(EtcdTransaction)
}

/// Conditions, and what is done if all hold or if one does not.
///
/// All conditions, including nested ones, are evaluated before any operation is applied. No key
/// may be written twice in one branch, nested ones included.
/// <https://etcd.io/docs/v3.4/learning/api/#transaction>
struct EtcdTransaction: Equatable, Sendable {
    /// The limit on conditions or operations; a nested level's count is added to its parents'.
    static let width = 128

    var conditions: [KeyCondition] = []
    var success: [KeyOperation] = []
    var failure: [KeyOperation] = []
}

extension EtcdTransaction {
    /// The puts that are performed if the conditions hold, including those of nested transactions.
    var puts: [(key: EtcdKey, value: [UInt8])] {
        success.flatMap { operation -> [(key: EtcdKey, value: [UInt8])] in
            switch operation {
            case .put(let key, let value, lease: _): [(key, value)]
            case .nested(let transaction): transaction.puts
            case .touch, .delete, .deleteAll, .read: []
            }
        }
    }

    /// Nests `operations` so that any number of them counts as at most `width` toward etcd's limit.
    ///
    /// Unconditional nested transactions always run, so grouping changes nothing but the count.
    static func grouped(_ operations: [KeyOperation], width: Int) -> [KeyOperation] {
        precondition(width >= 2, "the width must be at least 2, not \(width)")
        guard operations.count > width else { return operations }
        var groups = operations
        // The tree's levels share the budget, so its branches are narrower the deeper it is.
        var branch = max(2, width / 4)
        while branch > 3, branch * depth(of: operations.count, branching: branch) > width {
            branch -= 1
        }
        while groups.count > branch {
            groups = groups.slices(ofAtMost: branch).map {
                .nested(EtcdTransaction(success: Array($0)))
            }
        }
        return groups
    }

    private static func depth(of count: Int, branching branch: Int) -> Int {
        count <= branch ? 1 : 1 + depth(of: (count + branch - 1) / branch, branching: branch)
    }
}

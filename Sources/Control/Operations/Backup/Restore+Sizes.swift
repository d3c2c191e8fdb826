// Finds the items of a backup that exceed the request size limit of this cluster's store.

package import LockLease
internal import Vocabulary

extension Restore {
    /// The name and size of an object or a ledger entry.
    package struct Piece: Equatable, Sendable {
        /// A description such as `job load of tenant shop`.
        package let name: String
        package let bytes: Int
        /// The smallest store request that can hold the item; a commit holds each body twice.
        fileprivate let requestBytes: Int

        init(_ object: SavedObject) {
            let key = object.record.key
            name = "\(key.kind.rawValue) \(key.name) of tenant \(key.tenant)"
            bytes = object.record.body.count
            requestBytes = 2 * bytes
        }

        init(_ entry: LedgerEntry) {
            name = "ledger entry \(entry.key)"
            bytes = entry.value.count
            requestBytes = bytes
        }
    }

    /// The advice for an item that is too large.
    ///
    /// Only etcd refuses any. A page has at most 4 MiB, so a limit of twice that fits every backup.
    package static let sizeHint = Problems.restores.pageTooLargeForStore.declaration.hint.text

    /// Returns the `objects` and `entries` of a page that are too large for the store.
    ///
    /// Nothing is restored.
    ///
    /// - Throws: If the cluster is not empty and no restore is in progress.
    package func oversized(
        _ objects: [SavedObject],
        _ entries: [LedgerEntry]
    ) async throws -> [Piece] {
        if try await editor.unfinishedRestore() == nil { try await requireEmptyCluster() }
        var refused: [Piece] = []
        for item in objects.map({ Piece($0) }) + entries.map({ Piece($0) })
        where item.bytes > Backup.pageBytes {
            let fits = try await ledger.acceptsRequest(ofBytes: item.requestBytes)
            if !fits { refused.append(item) }
        }
        return refused
    }
}

extension Ledger {
    /// Tests a request size by writing and removing `bytes`, since etcd does not report its limit.
    func acceptsRequest(ofBytes bytes: Int) async throws -> Bool {
        let key = LedgerKind.sizeProbe.prefix
        do {
            try await post([.put(key, Array(repeating: UInt8(ascii: " "), count: bytes))])
        } catch  where error.problem.kind == .tooLarge {
            return false
        }
        try await post([.remove(key)])
        return true
    }
}

extension Problem {
    /// Adds the name of the largest of `items` to this error, if the error is about size.
    func naming(largestOf items: [Restore.Piece]) -> Self {
        guard kind == .tooLarge, let largest = items.max(by: { $0.bytes < $1.bytes }) else {
            return self
        }
        return Problems.restores.pageTooLargeForStore(largest.name, largest.bytes)
    }
}

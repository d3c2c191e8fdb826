// What of a backup is more than this cluster's store takes at once.

package import LockLease
package import Vocabulary

extension Restore {
    /// An object or an entry of the ledger, by its size.
    package struct Piece: Equatable, Sendable {
        /// As in `job load of tenant shop`.
        package let name: String
        package let bytes: Int
        /// The least that the store is sent for it: a commit holds each body twice.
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

    /// What to do about a piece that is too large.
    ///
    /// Only etcd refuses any. A page has at most 4 MiB, so twice that takes every backup.
    package static let sizeHint = Refusals.restores.pageTooLargeForStore.declaration.hint.text

    /// Those of a page's `objects` and `entries` that the store refuses for their size.
    ///
    /// Nothing is restored.
    ///
    /// - Throws: That the cluster is not empty, and no restore is under way.
    package func oversized(
        _ objects: [SavedObject],
        _ entries: [LedgerEntry]
    ) async throws(Problem) -> [Piece] {
        if try await operations.unfinishedRestore() == nil { try await demandEmptiness() }
        var refused: [Piece] = []
        for piece in objects.map({ Piece($0) }) + entries.map({ Piece($0) })
        where piece.bytes > Backup.pageBytes {
            if try await !Ledger(operations.store).takesRequest(ofBytes: piece.requestBytes) {
                refused.append(piece)
            }
        }
        return refused
    }
}

extension Ledger {
    /// etcd does not tell its limit, so as many bytes are written and removed.
    func takesRequest(ofBytes bytes: Int) async throws(Problem) -> Bool {
        let key = LedgerKind.sizeProbe.prefix
        do throws(Problem) {
            try await post([.put(key, Array(repeating: UInt8(ascii: " "), count: bytes))])
        } catch {
            guard error.kind == .tooLarge else { throw error }
            return false
        }
        try await post([.remove(key)])
        return true
    }
}

extension Problem {
    /// This failure to restore a page of `pieces`; if it is for their size, with the largest's
    /// name.
    func naming(largestOf pieces: [Restore.Piece]) -> Self {
        guard kind == .tooLarge, let largest = pieces.max(by: { $0.bytes < $1.bytes }) else {
            return self
        }
        return Refusals.restores.pageTooLargeForStore(largest.name, largest.bytes)
    }
}

package import Vocabulary

/// The extent of a store's history at the time it was observed, by which a rollback is detected.
package struct HistoryCheckpoint: Equatable, Sendable {
    package let storeID: String
    /// The job list's head revision.
    package var revision: Revision
    /// The store's write count; see ``StoreIdentity/writes``.
    package var writes: Int64

    package init(storeID: String, revision: Revision, writes: Int64) {
        self.storeID = storeID
        self.revision = revision
        self.writes = writes
    }

    package init(_ identity: StoreIdentity) {
        storeID = identity.id
        revision = identity.head.revision
        writes = identity.writes
    }

    /// A description for messages, such as `revision 1.45 after 1203 writes`.
    package var progress: String { "revision \(revision) after \(writes) writes" }

    /// Throws unless a store now at `found` could be the one previously seen at this checkpoint.
    ///
    /// A new epoch begins when a user accepts a restored store, so its counters may restart.
    package func check(_ found: Self) throws(StoreError) {
        guard found.storeID == storeID else { throw .anotherStore(seen: self, found: found) }
        guard found.revision.epoch <= revision.epoch else { return }  // A later epoch passes.
        guard found.revision >= revision, found.writes >= writes else {
            throw .historyRegressed(seen: self, found: found)
        }
    }

    /// Returns the later of two checkpoints of one store.
    func merging(_ other: Self) -> Self {
        if other.revision.epoch != revision.epoch {
            return other.revision.epoch > revision.epoch ? other : self
        }
        return Self(
            storeID: storeID,
            revision: max(revision, other.revision),
            writes: max(writes, other.writes)
        )
    }
}

extension HistoryCheckpoint: CustomStringConvertible {
    /// The three fields separated by spaces, as stored in a file.
    package var description: String { "\(storeID) \(revision) \(writes)" }

    /// Parses a ``description``, or returns `nil` for any other string.
    package init?(_ text: String) {
        let parts = text.split(whereSeparator: \.isWhitespace)
        guard parts.count == 3, let revision = Revision(String(parts[1])),
            let writes = Int64(parts[2])
        else { return nil }
        self.init(storeID: String(parts[0]), revision: revision, writes: writes)
    }
}

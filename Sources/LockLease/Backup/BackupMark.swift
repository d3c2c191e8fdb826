// Which backup something is from, and where the numbers of a restored cluster go on.

package import Vocabulary

/// Names one backup, and says how far the history of its cluster went.
package struct BackupMark: Equatable, Sendable {
    /// The old cluster may have begun so many epochs after the backup, one with each acceptance.
    private static let spareEpochs: UInt32 = 9
    /// Far below the epoch whose first number would not fit into 64 bits.
    private static let epochLimit: UInt32 = 1_000_000

    package let id: String
    /// When the backup began, by the time that the members agreed on.
    package let madeAt: Instant
    /// The head of the list at that time.
    package let revision: Revision

    package init(id: String, madeAt: Instant, revision: Revision) {
        self.id = id
        self.madeAt = madeAt
        self.revision = revision
    }

    /// The last epoch that is left to the old cluster; a restored one begins beyond it.
    package var lastEpoch: UInt32 { revision.epoch + Self.spareEpochs }

    /// Where the fences of a job go on that is restored at `now`.
    ///
    /// They count the milliseconds since the backup. So a second restore of the same file begins
    /// above the fences of the first, unless a job has started a thousand runs a second.
    func fenceFloor(at now: Instant) -> Fence {
        let age = max(0, madeAt.duration(to: now).milliseconds)
        let halfAnEpoch = StoreHistory.firstNumber(ofEpoch: 1) / 2
        return Fence(StoreHistory.firstNumber(ofEpoch: lastEpoch + 1) + min(age, halfAnEpoch))
    }

    /// The mark as a document.
    package var value: Value {
        [
            "id": .string(id), "made": .string(madeAt.description),
            "revision": .string(revision.description),
        ]
    }

    /// Reads what ``value`` wrote, or `nil` for anything else.
    package init?(_ value: Value) {
        guard let id = value["id"]?.string, BackupForm.isID(id),
            let madeAt = value["made"]?.string.flatMap({ Instant(rfc3339: $0) }),
            let revision = value["revision"]?.string.flatMap({ Revision($0) }),
            revision.epoch < Self.epochLimit
        else { return nil }
        self.init(id: id, madeAt: madeAt, revision: revision)
    }
}

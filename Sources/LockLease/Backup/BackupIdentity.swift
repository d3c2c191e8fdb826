package import Vocabulary

/// A backup's identity and its place in history, which sets where a restore's numbering resumes.
package struct BackupIdentity: Equatable, Sendable {
    /// The number of epochs left free in case the original cluster keeps running.
    private static let spareEpochs: UInt32 = 9
    /// The epoch limit, far below where an epoch's first number would overflow 64 bits.
    private static let epochLimit: UInt32 = 1_000_000

    package let id: String
    /// When the backup began, by the time that the members agreed on.
    package let createdAt: Instant
    /// The job list's head revision when the backup began.
    package let revision: Revision

    package init(id: String, createdAt: Instant, revision: Revision) {
        self.id = id
        self.createdAt = createdAt
        self.revision = revision
    }

    /// The last epoch reserved for the old cluster; a restored cluster starts after it.
    package var lastEpoch: UInt32 { revision.epoch + Self.spareEpochs }

    /// The value from which fencing tokens resume for a job restored at `now`.
    ///
    /// It grows by one per millisecond since the backup, so a second restore of the same file
    /// starts above the first one's tokens, unless a job has started a thousand runs a second.
    func minimumFence(at now: Instant) -> FencingToken {
        let age = max(0, createdAt.duration(to: now).milliseconds)
        // The cap leaves half of the epoch's numbers for the runs after the restore.
        let halfAnEpoch = StoreHistory.firstNumber(ofEpoch: 1) / 2
        return FencingToken(
            StoreHistory.firstNumber(ofEpoch: lastEpoch + 1) + min(age, halfAnEpoch)
        )
    }

    package var value: Value {
        [
            "id": .string(id), "made": .string(createdAt.description),
            "revision": .string(revision.description),
        ]
    }

    /// Decodes ``value``, or returns `nil` for anything else.
    package init?(_ value: Value) {
        guard let id = value["id"]?.string, BackupCodec.isID(id),
            let createdAt = value["made"]?.string.flatMap({ Instant(rfc3339: $0) }),
            let revision = value["revision"]?.string.flatMap({ Revision($0) }),
            revision.epoch < Self.epochLimit
        else { return nil }
        self.init(id: id, createdAt: createdAt, revision: revision)
    }
}

// What a store knows about one job besides its body: the hot row that claims read and write.

package import Vocabulary

/// The cursor of one job with the gate its claims are decided by.
package struct JobCursor: Equatable, Sendable {
    package var uid: UID
    package var name: ObjectKey
    package var revision: Revision
    package var gate: JobGate
    /// The digest of the body a grant may run.
    package var digest: Digest
    /// Every instant up to here has its verdict.
    package var at: Instant
    /// The fence of the newest claim.
    package var fence: Fence
    /// How many of its runs are open.
    package var open: Int
    /// When the job was deleted; its fence is kept for whoever takes its name.
    package var deletedAt: Instant?

    package init(
        uid: UID,
        name: ObjectKey,
        revision: Revision,
        gate: JobGate,
        digest: Digest,
        at: Instant,
        fence: Fence,
        open: Int,
        deletedAt: Instant? = nil
    ) {
        self.uid = uid
        self.name = name
        self.revision = revision
        self.gate = gate
        self.digest = digest
        self.at = at
        self.fence = fence
        self.open = open
        self.deletedAt = deletedAt
    }

    package var isDeleted: Bool { deletedAt != nil }

    /// How many runs may be open at once.
    var capacity: Int {
        switch gate.overlap {
        case .forbid, .queue, .replace: 1
        case .allow(let limit): limit ?? .max
        }
    }

    var hasRoom: Bool { open < capacity }

    /// Whether a trigger of `lineage` may start now, as far as pausing goes.
    ///
    /// What somebody starts by hand runs even while the job is paused: it was asked for after the
    /// pause, by name. Everything else waits until the job is resumed, its retries included, and so
    /// does a backfill: that is many runs, and a pause says that none are wanted.
    func admits(_ cause: Cause) -> Bool { gate.isEnabled || !cause.waitsInPause }

    mutating func takeFence() -> Fence {
        fence = Fence(fence.rawValue + 1)
        open += 1
        return fence
    }
}

/// Where a run comes from: carried from attempt to attempt, so that each policy counts its own.
package struct Lineage: Equatable, Sendable {
    /// Whether the first attempt was started by hand.
    package var isByHand: Bool
    /// How many attempts followed a failure.
    package var retries: Int
    /// How many attempts followed the loss of a node.
    package var losses: Int

    package init(isByHand: Bool = false, retries: Int = 0, losses: Int = 0) {
        self.isByHand = isByHand
        self.retries = retries
        self.losses = losses
    }

    /// The next attempt after a run of this lineage ended as `state`, or `nil` if it was the last.
    ///
    /// A run with a kill order has no next attempt, however it ended: somebody wanted it over.
    func next(
        after state: RunState,
        of run: RunID,
        isKilled: Bool,
        gate: JobGate
    ) -> (cause: Cause, lineage: Self)? {
        guard !isKilled else { return nil }
        var lineage = self
        switch state {
        case .failed, .timedOut:
            guard retries < gate.retries.limit else { return nil }
            lineage.retries += 1
            return (.retry(of: run), lineage)
        case .lost:
            guard case .retry(let limit) = gate.nodeLoss, losses < limit else { return nil }
            lineage.losses += 1
            return (.nodeLoss(of: run), lineage)
        case .returned: return (.nodeLoss(of: run), lineage)
        case .open, .succeeded, .skipped, .killed:
            return nil
        }
    }
}

extension Cause {
    /// Whether its start waits while its job is paused.
    package var waitsInPause: Bool {
        switch self {
        case .manual, .part: false
        case .schedule, .catchUp, .retry, .nodeLoss, .queued, .replacement, .backfill, .after,
            .timer:
            true
        }
    }
}

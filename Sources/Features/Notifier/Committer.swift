// Commits the notifier's decisions in batches small enough for the store.

internal import Documents
package import LockLease
internal import Operations
internal import Vocabulary

package enum CommitResult: Sendable {
    case done
    /// The stored record was not the expected one; carries its actual value.
    case changed(to: [UInt8]?)
    case failed(StoreError)
}

/// A pure state machine whose commits each replace the notifier's record by compare-and-set.
///
/// The record names the node and the last event processed, so a replaced notifier cannot commit.
struct Committer {
    /// The next step after a commit.
    enum Progress: Equatable {
        /// All pending changes are stored.
        case done
        /// Another commit follows at once.
        case more
        /// The same commit is to be tried again after a pause.
        case stuck(StoreError)
        /// Another node is the notifier now.
        case deposed
    }

    /// A commit whose outcome is not known yet.
    private struct Commit {
        let changes: ArraySlice<LedgerChange>
        let checkpoint: NotifierRecord.Checkpoint
        let record: [UInt8]

        var size: Int { changes.reduce(0) { $0 + $1.size } }
    }

    /// The size in bytes up to which a commit that is rejected as too large is retried unchanged.
    ///
    /// A store that rejects so little accepts nothing, so splitting or dropping it would not help.
    private static let smallChange = 8 << 10

    var pending = PendingChanges()
    /// The record for the next commit; its event position advances with the committed changes.
    var record: NotifierRecord
    var logEvents: [NotifierLogEvent] = []
    /// The commit size limit, halved whenever the store rejects a commit as too large.
    private(set) var limit = CommitLimit()
    /// The record as last stored, which the next commit expects to find.
    private var stored: [UInt8]?
    private var open: Commit?

    init(after stored: [UInt8]?) {
        record = NotifierRecord(stored)
        self.stored = stored
    }

    /// Returns the next commit, which always writes the record and is repeated until decided.
    ///
    /// `commitID` distinguishes it from every other commit of any notifier.
    mutating func writes(commitID: String) -> [LedgerWrite] {
        let commit = open ?? prepare(commitID: commitID)
        open = commit
        return [.expect(MessageKeys.notifier, stored), .put(MessageKeys.notifier, commit.record)]
            + commit.changes.flatMap(\.writes)
    }

    private func prepare(commitID: String) -> Commit {
        let changes = pending.next(within: limit)
        var next = record
        next.checkpoint = changes.compactMap(\.checkpoint).last ?? record.checkpoint
        next.sendRates = Self.smallest(of: record.sendRates, within: limit.bytes / 8)
        let bytes = next.bytes(nonce: commitID)
        return Commit(changes: changes, checkpoint: next.checkpoint, record: bytes)
    }

    /// Handles the store's response to ``writes(commitID:)``.
    ///
    /// Retries never stop, because recent provider responses are recorded nowhere else. A change
    /// that is too large by itself is set aside, and this is reported to its tenant.
    mutating func handle(_ result: CommitResult, at now: Instant) -> Progress {
        guard let commit = open else { return .done }
        switch result {
        case .done: break  // The success is handled after the switch.
        // A record equal to this commit's means that it succeeded, but its response was lost.
        case .changed(let record): if record != commit.record { return .deposed }
        case .failed(let error):
            guard case .tooLarge = error, commit.size > Self.smallChange else {
                return .stuck(error)
            }
            open = nil
            if commit.changes.count == 1, let change = commit.changes.first {
                setAside(change, at: now)
            } else {
                limit.bytes = commit.size / 2
            }
            return .more
        }
        open = nil
        stored = commit.record
        record.checkpoint = commit.checkpoint
        pending.removeFirst(commit.changes.count)
        return pending.changes.isEmpty ? .done : .more
    }

    /// Queues `changes` to be stored together with the position of the events that caused them.
    mutating func move(to checkpoint: NotifierRecord.Checkpoint, with changes: [LedgerChange]) {
        if pending.hasWrites || !changes.isEmpty {
            pending.add(together: changes + [LedgerChange(checkpoint: checkpoint)])
        } else {
            record.checkpoint = checkpoint
        }
    }

    /// Drops or shortens a change that is too large to store, and reports this to its tenant.
    private mutating func setAside(_ change: LedgerChange, at now: Instant) {
        let size = SizeText.format(change.size)
        let reason =
            change.substitute == nil
            ? Reasons.notifierFailures.incidentRefused(size)
            : Reasons.notifierFailures.messageRefused(size)
        logEvents.append(.setAside(tenant: change.tenant, why: reason.text))
        record.record(failure: reason, in: change.tenant, at: now)
        pending.setFirstAside()
    }

    /// The channels' rate limiter states that fit in `limit` bytes, smallest first.
    ///
    /// The smallest belong to the slowest channels, whose providers are the strictest. The next
    /// notifier starts the other channels' limiters afresh.
    private static func smallest(of rates: [String: Value], within limit: Int) -> [String: Value] {
        var remaining = limit
        var kept: [String: Value] = [:]
        let sizes = rates.map {
            (size: $0.utf8.count + 4 + JSON.bytes($1).count, key: $0)  // Two quotes, `:` and `,`.
        }
        for (size, key) in sizes.sorted(by: <) where size <= remaining {
            remaining -= size
            kept[key] = rates[key]
        }
        return kept
    }
}

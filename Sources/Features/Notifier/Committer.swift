// Commits what the notifier has decided, in portions that the store takes.

internal import Documents
package import LockLease
internal import Operations
internal import Vocabulary

/// What has come of a commit of the notifier.
package enum CommitResult: Sendable {
    case done
    /// The record was not the expected one; this is what it is.
    case changed(to: [UInt8]?)
    case failed(StoreError)
}

/// Every commit replaces the notifier's record by compare-and-set; pure.
///
/// So a notifier that was taken for dead changes nothing any more.
struct Committer {
    /// How it goes on after a commit.
    enum Progress: Equatable {
        /// All that was pending is stored.
        case done
        /// Another commit follows at once.
        case more
        /// The same commit is to be tried again after a pause.
        case stuck(StoreError)
        /// Another node is the notifier now.
        case relieved
    }

    /// A commit that the store has not decided yet.
    private struct Commit {
        let changes: ArraySlice<LedgerChange>
        let place: NotifierRecord.Place
        let record: [UInt8]

        var size: Int { changes.reduce(0) { $0 + $1.size } }
    }

    /// A store that refuses so few bytes takes nothing; leaving them out would not help.
    private static let smallChange = 8 << 10

    var pending = PendingChanges()
    /// What the next commit stores; its place moves with the changes.
    var record: NotifierRecord
    var notes: [NotifierLogEvent] = []
    /// It is halved whenever the store finds a commit too large.
    private(set) var limit = CommitLimit()
    private var stored: [UInt8]?
    private var open: Commit?

    /// Goes on from the record that is `stored`.
    init(after stored: [UInt8]?) {
        record = NotifierRecord(stored)
        self.stored = stored
    }

    /// The next commit, which stores the record in any case; the same until the store has decided.
    ///
    /// `turn`: Tells it from every other commit of any notifier.
    mutating func writes(turn: String) -> [LedgerWrite] {
        let commit = open ?? prepare(turn: turn)
        open = commit
        return [.expect(MessageKeys.notifier, stored), .put(MessageKeys.notifier, commit.record)]
            + commit.changes.flatMap(\.writes)
    }

    private func prepare(turn: String) -> Commit {
        let changes = pending.next(within: limit)
        var next = record
        next.place = changes.compactMap(\.place).last ?? record.place
        next.paces = Self.smallest(of: record.paces, within: limit.bytes / 8)
        return Commit(changes: changes, place: next.place, record: next.bytes(turn: turn))
    }

    /// Takes in the store's answer to ``writes(turn:)``.
    ///
    /// It never gives up: what providers have answered meanwhile is known only here. A change that
    /// is too large by itself is set aside, and its tenant is told.
    mutating func hear(_ result: CommitResult, at now: Instant) -> Progress {
        guard let commit = open else { return .done }
        switch result {
        case .done: break
        // It may be this very commit, whose answer was lost.
        case .changed(let record): if record != commit.record { return .relieved }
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
        record.place = commit.place
        pending.removeFirst(commit.changes.count)
        return pending.changes.isEmpty ? .done : .more
    }

    /// Has `changes` stored together with the `place` of the events that have caused them.
    mutating func move(to place: NotifierRecord.Place, with changes: [LedgerChange]) {
        if pending.hasWrites || !changes.isEmpty {
            pending.add(together: changes + [LedgerChange(tenant: "", writes: [], place: place)])
        } else {
            record.place = place
        }
    }

    private mutating func setAside(_ change: LedgerChange, at now: Instant) {
        let size = SizeText.format(change.size)
        let what =
            change.substitute == nil
            ? Reasons.omissions.incidentRefused(size)
            : Reasons.omissions.messageRefused(size)
        notes.append(.setAside(tenant: change.tenant, why: what.text))
        record.note(omission: what, in: change.tenant, at: now)
        pending.setFirstAside()
    }

    /// The slowest channels, whose providers mind most; a successor starts the others afresh.
    private static func smallest(of paces: [String: Value], within limit: Int) -> [String: Value] {
        var room = limit
        var kept: [String: Value] = [:]
        let sizes = paces.map {
            (size: $0.utf8.count + 4 + JSON.bytes($1).count, key: $0)
        }
        for (size, key) in sizes.sorted(by: <) where size <= room {
            room -= size
            kept[key] = paces[key]
        }
        return kept
    }
}

// How far a client has come in everything that it follows.

internal import LockLease
internal import Vocabulary

/// A place in the list's feed and in that of the runs at once.
///
/// Written as `1.4172~1.88231`: behind revision 1.4172 of the list, and behind commit 88231 of the
/// runs' first epoch. A third number says how many events of that commit were handed over, if not
/// all. Without runs it is the revision alone, as lists answer it.
struct FeedPosition: Equatable, Sendable, CustomStringConvertible {
    var list: Revision
    var runs: EventPosition?
    /// How many events of the commit were handed over; 0: all.
    var part = 0

    init(list: Revision) {
        self.list = list
    }

    init?(_ text: String) {
        let parts = text.split(separator: "~", omittingEmptySubsequences: false)
        guard parts.count <= 2, let list = Revision(String(parts[0])) else { return nil }
        self.list = list
        guard parts.count == 2 else { return }
        let numbers = parts[1].split(separator: ".", omittingEmptySubsequences: false)
        guard numbers.count <= 3, let epoch = numbers.first.flatMap({ UInt32($0) }),
            let commit = numbers.dropFirst().first.flatMap({ Int64($0) })
        else { return nil }
        runs = EventPosition(epoch: epoch, commit: commit)
        guard numbers.count == 3 else { return }
        guard let part = Int(numbers[2]), part > 0 else { return nil }
        self.part = part
    }

    var description: String {
        guard let runs else { return "\(list)" }
        return "\(list)~\(runs.epoch).\(runs.commit)" + (part > 0 ? ".\(part)" : "")
    }

    /// Behind which commit to read on: before the one of which a part is missing.
    var nextCommits: EventPosition? {
        runs.map { EventPosition(epoch: $0.epoch, commit: part > 0 ? $0.commit - 1 : $0.commit) }
    }
}

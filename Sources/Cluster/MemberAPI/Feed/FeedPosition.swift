internal import LockLease
internal import Vocabulary

/// The point in the job list's feed and the feed of run events from which a client resumes.
///
/// `1.4172~1.88231` means after revision 1.4172 of the job list, and after commit 88231 in the
/// first epoch of run events. A third number counts the delivered events of a partly delivered
/// commit. Without runs it is just the revision, as listings return it. An epoch grows each
/// time the store is restored.
struct FeedPosition: Equatable, Sendable, CustomStringConvertible {
    var list: Revision
    var runs: EventPosition?
    /// How many events of the commit at `runs` were delivered; 0 means all of them.
    var delivered = 0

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
        guard let delivered = Int(numbers[2]), delivered > 0 else { return nil }
        self.delivered = delivered
    }

    var description: String {
        guard let runs else { return "\(list)" }
        return "\(list)~\(runs.epoch).\(runs.commit)" + (delivered > 0 ? ".\(delivered)" : "")
    }

    /// The commit after which to resume, chosen so that a partly delivered one is read again.
    var nextCommits: EventPosition? {
        runs.map {
            EventPosition(epoch: $0.epoch, commit: delivered > 0 ? $0.commit - 1 : $0.commit)
        }
    }
}

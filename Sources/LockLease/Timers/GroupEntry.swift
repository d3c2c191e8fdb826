// The index that orders the timers of each group.
//
// A group has a name within its job, as a timer has a key, so a `TimerID` identifies it too.

package import Vocabulary

/// The place of a waiting or running timer in its group; it follows from the timer's record.
package struct GroupEntry: Hashable, Comparable, Sendable {
    /// The ``rank`` of running timers, which come first.
    package static let runningRank: Int64 = -2
    /// The ``rank`` of a timer that keeps its turn between attempts.
    static let keptRank: Int64 = -1

    package let group: TimerID
    /// The time by which the timer is ordered, in milliseconds, or one of the ranks above.
    package let rank: Int64
    package let sequence: Int64
    package let timer: TimerID
    /// The timer's ``TimerRecord/at``.
    package let at: Instant

    package init(group: TimerID, rank: Int64, sequence: Int64, key: TimerKey, at: Instant) {
        (self.group, self.rank, self.sequence, self.at) = (group, rank, sequence, at)
        timer = TimerID(key, of: group.job)
    }

    package static func < (lhs: Self, rhs: Self) -> Bool {
        (lhs.group, lhs.rank, lhs.sequence, lhs.timer.key)
            < (rhs.group, rhs.rank, rhs.sequence, rhs.timer.key)
    }
}

/// What a claim must know of one group.
package struct GroupFront: Sendable {
    /// How many of its timers are running.
    package var running = 0
    /// Its first waiting timers, in order: one more than ``TimerClaim/depth(amongGroups:)``.
    package var waiting: [GroupEntry] = []

    package init() {}
}

extension TimerState {
    /// Takes the place of ``code`` in a store's index for timers that wait in a group.
    ///
    /// A claim reaches them through their groups, and so does not scan past those that must wait.
    package static let groupedCode: Int64 = 6

    /// The codes under which a store's index has timers in this state.
    package var indexCodes: [Int64] { self == .waiting ? [code, Self.groupedCode] : [code] }
}

extension TimerRecord {
    /// The code under which a store's index has this timer.
    package var indexCode: Int64 {
        state == .waiting && group != nil ? TimerState.groupedCode : state.code
    }

    /// `nil` if the timer has no group, or has ended.
    package var groupEntry: GroupEntry? {
        guard let group, state == .waiting || state == .running else { return nil }
        let time = max(.epoch, hasStarted ? at : plan.due).unixMilliseconds  // Never negative.
        let waitingRank = hasStarted && keepsTurn ? GroupEntry.keptRank : time
        return GroupEntry(
            group: TimerID(group, of: id.job),
            rank: state == .running ? GroupEntry.runningRank : waitingRank,
            sequence: plan.sequence,
            key: id.key,
            at: at
        )
    }
}

extension TimerClaim {
    /// Whether a timer that waits for its next attempt stays ahead of the rest of its group.
    var keepsTurns: Bool { groupLimit == 1 }

    /// The most timers that the claim starts in one group, if `count` groups have their turn.
    package func depth(amongGroups count: Int) -> Int {
        min(groupLimit ?? 0, max(1, limit / max(1, count)))
    }
}

extension StoreDelta {
    /// The groups whose stored turns no longer hold, or whose job is being purged.
    package func endedTurns(from before: StoreModel) -> [TimerID] {
        groupTurns.removed + groupTurns.put.filter { !$0.isNew }.map(\.key)
            + timers.removed.compactMap { before.timers[$0]?.groupEntry?.group }
    }

    /// The entries that leave and enter the groups' index; `before` is the delta's original slice.
    package func groupEntries(
        from before: StoreModel
    ) -> (removed: [GroupEntry], added: [GroupEntry]) {
        var removed = timers.removed.compactMap { before.timers[$0]?.groupEntry }
        var added: [GroupEntry] = []
        for entry in timers.put {
            let (old, new) = (before.timers[entry.key]?.groupEntry, entry.value.groupEntry)
            guard old != new else { continue }
            if let old { removed.append(old) }
            if let new { added.append(new) }
        }
        return (removed, added)
    }
}

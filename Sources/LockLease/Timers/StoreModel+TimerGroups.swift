// Lets the groups of a job's timers take turns, each within its limit and in its order.
//
// Only a claim looks into a group. Every other change just asks for a turn, by lowering the group's
// time in `groupTurns`. A turn that was not needed costs one look, and none can be missed.

package import Vocabulary

/// A group that has its turn in a claim.
struct GroupTurn {
    let group: TimerID
    let position: TimerPosition
    let front: GroupFront
    /// The timers that may start now, and retries that lose their place as the limit is not 1.
    let due: [TimerID]
}

extension StoreModel {
    /// How long a group waits for its next turn while another call has its first timer locked.
    private static let lockedGroupDelay = Duration.milliseconds(100)

    /// How often a full group is looked at, since an edit that raises the limit asks for no turns.
    private static let fullGroupDelay = Duration.seconds(5)

    /// The same for a group whose timers wait behind a retry, of which there may be far more.
    private static let keptTurnDelay = Duration.seconds(60)

    /// The groups of `job` whose turn it is in `claim`, longest waiting first.
    package func groupsWithTurn(in claim: TimerClaim, of job: UID, at now: Instant) -> [TimerID] {
        guard claim.groupLimit != nil else { return [] }
        let due = groupPositions(of: job).filter {
            $0.position.at >= claim.earliest && claim.claimableTime(at: $0.position) <= now
        }
        return due.sorted { $0.position < $1.position }.prefix(max(0, claim.limit)).map(\.group)
    }

    /// The timers in groups that `claim` may start, which a back end must load with their fronts.
    package func groupedTimers(for claim: TimerClaim, of job: UID, at now: Instant) -> [TimerID] {
        turns(in: claim, of: job, at: now).flatMap(\.due)
    }

    func groupPositions(of job: UID) -> [(group: TimerID, position: TimerPosition)] {
        groupTurns.filter { $0.key.job == job }.map {
            ($0, TimerPosition(at: $1, keyHash: $0.keyHash))
        }
    }

    func turns(in claim: TimerClaim, of job: UID, at now: Instant) -> [GroupTurn] {
        let groups = groupsWithTurn(in: claim, of: job, at: now)
        let depth = claim.depth(amongGroups: groups.count)
        return groups.map { group in
            let front = timerFacts.fronts[group] ?? front(of: group, depth: depth)
            let room = max(0, min(depth, (claim.groupLimit ?? 0) - front.running))
            return GroupTurn(
                group: group,
                position: TimerPosition(at: groupTurns[group] ?? now, keyHash: group.keyHash),
                front: front,
                due: front.waiting.prefix(room).prefix { entry in
                    let mustGiveUpTurn = entry.rank == GroupEntry.keptRank && !claim.keepsTurns
                    return entry.at <= now || mustGiveUpTurn
                }.map(\.timer)
            )
        }
    }

    /// The entries of the loaded timers of `group`, in order.
    package func entries(of group: TimerID) -> [GroupEntry] {
        timers.values.filter { $0.group == group.key && $0.id.job == group.job }
            .compactMap(\.groupEntry).sorted()
    }

    private func front(of group: TimerID, depth: Int) -> GroupFront {
        let entries = entries(of: group)
        var front = GroupFront()
        front.running = entries.count { $0.rank == GroupEntry.runningRank }
        front.waiting = Array(entries.dropFirst(front.running).prefix(depth + 1))
        return front
    }

    /// Adds the timers of `turns` to those without a group: the first of each, then the second.
    ///
    /// A timer that could not be loaded holds back the rest of its group.
    func merging(_ turns: [GroupTurn], into ungrouped: [TimerRecord]) -> [TimerRecord] {
        guard !turns.isEmpty else { return ungrouped }
        var all = ungrouped.map { (round: 0, position: $0.position, timer: $0) }
        for turn in turns {
            let loaded = turn.due.prefix { timers[$0]?.state == .waiting }.compactMap { timers[$0] }
            all += loaded.enumerated().map { ($0, turn.position, $1) }
        }
        return all.indices.sorted {
            (all[$0].round, all[$0].position) < (all[$1].round, all[$1].position)
        }
        .map { all[$0].timer }
    }

    /// The `chosen` timers that would overtake one of `due` that has to go on waiting.
    func overtaking(_ chosen: [TimerID], among due: [TimerRecord]) -> Set<TimerID> {
        let chosen = Set(chosen)
        var (blocked, overtaking) = (Set<TimerKey>(), Set<TimerID>())
        for timer in due {
            guard let group = timer.group else { continue }
            if blocked.contains(group) {
                overtaking.insert(timer.id)
            } else if !chosen.contains(timer.id), timers[timer.id]?.state == .waiting {
                blocked.insert(group)
            }
        }
        return overtaking
    }

    /// Asks for a turn of the groups that `timer`, which was `old`, has left or entered.
    mutating func requestTurns(
        for timer: TimerRecord,
        after old: TimerRecord?,
        _ call: inout TimerCall
    ) {
        guard timer.group != nil || old?.group != nil, timer.groupEntry != old?.groupEntry,
            jobs[timer.id.job]?.cursor.isDeleted == false
        else { return }
        let left = old?.groupEntry.map { ($0.group, now) }
        let entered = timer.groupEntry.map { ($0.group, max(now, $0.at)) }
        for (group, time) in [left, entered].compactMap(\.self) {
            groupTurns[group] = min(time, groupTurns[group] ?? time)
            guard time <= now + TimerClaim.horizon else { continue }
            call.outcome.dueSoon.append(TimerPosition(at: time, keyHash: group.keyHash))
        }
    }

    /// Sets when each group has its next turn, after a claim has started what it could.
    ///
    /// A group that was served goes to the back. One that is empty needs no turn.
    mutating func endTurns(_ turns: [GroupTurn], of claim: TimerClaim, _ call: inout TimerCall) {
        let groupLimit = claim.groupLimit ?? 0
        for turn in turns {
            let entries = turn.front.waiting
            let started = entries.count { timers[$0.timer]?.state == .running }
            let left = entries.filter { (timers[$0.timer]?.state ?? .waiting) == .waiting }
            var next: Instant?
            if let first = left.first {
                if turn.front.running + started >= groupLimit {
                    next = now + Self.fullGroupDelay  // The group is at its limit.
                } else if let timer = timers[first.timer], timer.groupEntry != first {
                    next = now  // The claim has changed the first timer, so look again.
                } else if first.at > now || left.count < entries.count {
                    // The first timer is not due yet, or the group was served and goes to the back.
                    let isBlocking = first.rank == GroupEntry.keptRank && left.count > 1
                    let latest = isBlocking ? now + Self.keptTurnDelay : .endOfTime
                    next = min(max(now, first.at), latest)
                } else {
                    // The first timer is due but did not start, so the group keeps its place,
                    // unless the timer is locked: not loaded, although the load was not cut short.
                    let isLocked =
                        timers[first.timer] == nil && !timerFacts.cutJobs.contains(turn.group.job)
                    next = isLocked ? now + Self.lockedGroupDelay : turn.position.at
                }
            }
            groupTurns[turn.group] = next
            if next != turn.position.at { call.outcome.hasChanged = true }
        }
    }
}

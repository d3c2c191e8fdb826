// Converts members to candidates for runs, identically on nodes and masters.

package import Gossip
package import Vocabulary

extension Candidate {
    /// Creates the scheduler's view of `member`.
    package init(_ member: Member) {
        self.init(name: member.name, tags: member.tags, isDraining: member.flags[.draining])
        isStale = member.flags[.stale]
        isClockSkewed = member.flags[.clockSkewed]
        isRunnerUnresponsive = member.flags[.runnerUnresponsive]
        cannotStart = member.flags[.cannotStart]
        zoneData = member.zoneData.nonEmpty
        missingZones = member.missingZones
        running = Int(member.load.running)
        slots = Int(member.load.slots)
        clockOffset = member.certainClockOffset
    }
}

extension Member {
    /// How far the member's clock is certainly ahead of ours, allowing for half the round trip.
    package var certainClockOffset: Duration? {
        guard let clockOffset, let roundTrip else { return nil }
        let uncertainty = roundTrip / 2
        if clockOffset < .zero { return min(.zero, clockOffset + uncertainty) }
        return max(.zero, clockOffset - uncertainty)
    }
}

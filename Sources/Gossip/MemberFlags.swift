// The problems that a member reports about itself.

/// Conditions that stop a member from claiming runs, and its other problems.
///
/// The raw value goes over the wire. A member ignores bits that its release does not know.
package struct MemberFlags: OptionSet, Sendable {
    /// The member accepts no new runs.
    package static let draining = Self(rawValue: 1)
    /// The member's copy of the job list is too stale to base decisions on.
    package static let stale = Self(rawValue: 2)
    /// The member's wall clock skew exceeds the limit.
    package static let clockSkewed = Self(rawValue: 4)
    /// The member's disk has no room left for output.
    package static let diskFull = Self(rawValue: 8)
    /// The member has finished runs that the store has not recorded for a while.
    package static let resultsDelayed = Self(rawValue: 16)
    /// The member's runner, the process that executes its tasks, is unresponsive.
    package static let runnerUnresponsive = Self(rawValue: 32)
    /// The member has not renewed its proof of life in the store for a while, so it starts no runs.
    package static let sessionLost = Self(rawValue: 64)
    /// The member's host can start no tasks, for example because it has run out of processes.
    package static let cannotStart = Self(rawValue: 128)

    package let rawValue: UInt8

    package init(rawValue: UInt8) { self.rawValue = rawValue }

    /// Whether `flag` is set.
    package subscript(flag: Self) -> Bool {
        get { contains(flag) }
        set { self = newValue ? union(flag) : subtracting(flag) }
    }
}

extension Member {
    /// Whether the member may still be running tasks while cut off from the cluster or the store.
    package var mayBeCutOff: Bool {
        if hasVanished { return true }  // Its state is `left`, but it only stopped responding.
        return state == .alive ? flags[.sessionLost] : state != .left
    }
}

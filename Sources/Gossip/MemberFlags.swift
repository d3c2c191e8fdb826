// What a member says is amiss with it.

/// What keeps a member out of the race for runs, and what else is wrong with it.
///
/// The raw value goes over the wire. A member passes over the bits that its release does not know.
package struct MemberFlags: OptionSet, Sendable {
    /// It takes no new runs.
    package static let draining = Self(rawValue: 1)
    /// Its copy of the list is too old to decide by.
    package static let stale = Self(rawValue: 2)
    /// Its wall clock is off by more than the bound.
    package static let clockOff = Self(rawValue: 4)
    /// Its disk has no room for output any more.
    package static let diskFull = Self(rawValue: 8)
    /// Runs have ended on it that the store has not taken for a while.
    package static let endsLate = Self(rawValue: 16)
    /// Its runner does not answer, so that it could start nothing.
    package static let runnerSilent = Self(rawValue: 32)
    /// The store has not renewed its session for a while, so that it starts nothing.
    package static let sessionLost = Self(rawValue: 64)

    package let rawValue: UInt8

    package init(rawValue: UInt8) { self.rawValue = rawValue }

    /// Whether it has `flag`.
    package subscript(flag: Self) -> Bool {
        get { contains(flag) }
        set { self = newValue ? union(flag) : subtracting(flag) }
    }
}

extension Member {
    /// Whether its tasks may be going on while it hears nothing from the cluster or the store.
    package var mayBeCutOff: Bool { state != .left && (state != .alive || flags[.sessionLost]) }
}

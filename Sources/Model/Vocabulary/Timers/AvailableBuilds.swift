// Chooses which version of an application may run a timer during a rolling deployment.
//
// Older code may be unable to read a timer's payload. A timer therefore waits for a worker whose
// build is at least that of the code that set it. After a time limit, an older build may make any
// attempt but the last.

/// Whether a timer may run on an older build than the one that has set it.
package enum BuildFallback: String, Sendable {
    /// An older build may try the timer once it has waited for its own.
    case allowed
    /// The newest attempt was granted to an older build.
    case used
    /// The timer waits for its own build: an older one cannot read it, or one attempt is left.
    case exhausted
    /// It was started or retried on request, so an older build may make even the last attempt.
    case released

    /// Whether the attempt in progress may be on an older build.
    package var isOnOlderBuild: Bool { self == .used || self == .released }

    /// Records that an attempt was granted, either to an older build or to the timer's own.
    package mutating func recordGrant(toOlderBuild isOlder: Bool) {
        switch self {
        case .allowed, .used: self = isOlder ? .used : .allowed
        case .released: self = isOlder ? .released : .allowed
        case .exhausted: break
        }
    }
}

/// The builds of an app's workers, as the node that claims the app's timers knows them.
package struct AvailableBuilds: Equatable, Sendable {
    /// How long a due timer waits for its build while no node has a worker of it.
    ///
    /// The build may be about to start, or may have been rolled back for good. This is less than
    /// the minute after which a timer counts as late.
    private static let waitForAbsent = Duration.seconds(45)
    /// How long it waits while the build has workers, which may all lack the timer's handler.
    private static let waitForPresent = Duration.seconds(300)

    /// The free slots at this node, by build.
    private var free: [Int: Int]
    private let newest: Int

    /// Creates the list from this node's `slots`, and the `newest` build that any node has.
    package init(_ slots: [WorkerSlots], newest: Int) {
        free = Dictionary(slots.map { ($0.build, $0.free) }, uniquingKeysWith: +)
        self.newest = newest
    }

    /// The highest build that had a free slot at this node when the list was made.
    package var newestHere: Int { free.keys.max() ?? 0 }

    /// Reserves a slot for a timer that `build` has set, and that has been due for `wait`.
    ///
    /// A timer that expires after `deadline` waits for at most half of that. One whose
    /// `fallback` is exhausted waits without a limit.
    ///
    /// - Returns: The lowest build that may run the timer, or `nil` if it must keep waiting.
    package mutating func reserve(
        for build: Int,
        dueFor wait: Duration,
        deadline: Duration? = nil,
        fallback: BuildFallback = .allowed
    ) -> Int? {
        let hasGivenUp = hasGivenUp(on: build, after: wait, deadline: deadline, fallback: fallback)
        let lowest = hasGivenUp && fallback != .exhausted ? 0 : build  // 0 admits any build.
        guard let chosen = free.filter({ $0 >= lowest && $1 > 0 }).keys.min() else { return nil }
        free[chosen]? -= 1
        return lowest
    }

    /// Whether a timer that has been due for `wait` should no longer expect a worker of `build`.
    package func hasGivenUp(
        on build: Int,
        after wait: Duration,
        deadline: Duration? = nil,
        fallback: BuildFallback
    ) -> Bool {
        guard newestHere < build else { return false }
        // No node has the build, and the timer has already waited for it once.
        if newest < build, fallback != .allowed { return true }
        let limit = newest >= build ? Self.waitForPresent : Self.waitForAbsent
        guard let deadline else { return wait >= limit }
        return wait >= min(limit, deadline / 2)
    }
}

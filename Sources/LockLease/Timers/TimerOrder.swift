// What can be asked of the timers of one job, and what comes of it.

package import Vocabulary

/// One change to timers of one job; the store makes it in one commit.
package struct TimerOrder: Equatable, Sendable {
    package enum Action: Equatable, Sendable {
        /// Each change sees those before it. `room`: how many more timers may come to be.
        case change([TimerChange], revision: Revision, room: Int)
        case claim(TimerClaim)
        case finish([TimerEnd])
        /// Records the order for a run under way, or takes away the attempt that waits behind it.
        ///
        /// Unless it `cancels`, nobody has given the timer up: it fails with its run, and one that
        /// waits is left alone.
        case kill(TimerKey, KillOrder, cancels: Bool = true)
        /// Removes the oldest of a state up to `through`: settled ones, or any of a deleted job
        /// that do not run.
        case purge(TimerState, through: Instant, limit: Int)
        /// Adds those of a backup that are not there.
        case restore([TimerRecord])
    }

    package let job: UID
    package let action: Action

    package init(_ action: Action, of job: UID) {
        self.job = job
        self.action = action
    }

    /// The timers that it names, which a back end loads and holds still.
    package var ids: [TimerID] {
        let keys: [TimerKey] =
            switch action {
            case .change(let changes, _, _): changes.map(\.key)
            case .finish(let ends): ends.map(\.key)
            case .kill(let key, _, _): [key]
            case .restore(let timers): timers.map(\.id.key)
            case .claim, .purge: []
            }
        return Set(keys).map { TimerID($0, of: job) }.sorted()
    }

    package var claim: TimerClaim? { if case .claim(let claim) = action { claim } else { nil } }

    /// The same as two orders, for a store that cannot take it whole; `nil`: it has one item.
    package var halves: (Self, Self)? {
        func split<Item>(_ items: [Item], _ action: ([Item]) -> Action) -> (Self, Self)? {
            guard items.count > 1 else { return nil }
            let middle = items.count / 2
            return (
                Self(action(Array(items[..<middle])), of: job),
                Self(action(Array(items[middle...])), of: job)
            )
        }
        return switch action {
        case .change(let changes, let revision, let room):
            split(changes) { .change($0, revision: revision, room: room) }
        case .finish(let ends): split(ends, Action.finish)
        case .restore(let timers): split(timers, Action.restore)
        case .claim, .kill, .purge: nil
        }
    }

    /// The same with less room, once `outcome` has taken some.
    package func following(_ outcome: TimerOutcome) -> Self {
        guard case .change(let changes, let revision, let room) = action else { return self }
        return Self(.change(changes, revision: revision, room: room - outcome.added), of: job)
    }
}

/// What a caller wants of one timer.
package struct TimerChange: Equatable, Sendable {
    package enum Request: Equatable, Sendable {
        case set(TimerSetting)
        case cancel
        /// Gives one that has failed or expired its next attempt.
        case retry
    }

    package let key: TimerKey
    package let options: Request
    /// Of a cancel or a retry that has an idempotency key; a setting carries its own.
    package var stamp: UInt64?

    package init(_ options: Request, _ key: TimerKey) {
        self.key = key
        self.options = options
    }
}

/// A timer as a caller sets it.
package struct TimerSetting: Equatable, Sendable {
    package enum Time: Equatable, Sendable {
        case at(Instant)
        /// By the store's clock.
        case after(Duration)

        func instant(from now: Instant) -> Instant {
            switch self {
            case .at(let instant): instant
            case .after(let duration): now.advanced(by: duration)
            }
        }
    }

    package var time: Time
    package var latest: Time?
    package var data = TimerData()
    /// Whether it takes the place of one with the same key.
    package var replaces = false
    /// The job's `timers.keep`, after which the key of an expired timer is free again.
    package var keep: Duration?
    /// The same for a repetition of the request, and otherwise not.
    package var stamp: UInt64
    /// The request, if it is traced.
    package var link: TraceContext?

    package init(_ time: Time, stamp: UInt64) {
        self.time = time
        self.stamp = stamp
    }
}

/// What has become of one ``TimerChange``.
package struct TimerAnswer: Equatable, Sendable {
    package enum Result: Equatable, Sendable {
        case created, replaced
        /// One with this key was there, and stays as it is.
        case kept
        /// It has not started, and never will.
        case cancelled
        /// The cancel has come too late.
        case started
        case retried
        /// There is none that has failed or expired.
        case nothingToRetry
        case overQuota
    }

    package let result: Result
    /// As it is now.
    package let timer: TimerRecord?
}

/// A node's wish to start what is due.
package struct TimerClaim: Equatable, Sendable {
    /// How far ahead an outcome tells of timers.
    package static let horizon = Duration.seconds(10)

    package var session: SessionID
    /// The job's, as the claimant knows it.
    package var revision: Revision
    package var nonce: ClaimNonce
    package var limit: Int
    /// The lanes in which it goes first; in the others it takes what is late by `patience`.
    package var lanes = TimerLanes.all
    package var patience = Duration.zero
    /// Nothing waits before this, as far as it knows; stores need not look at what has gone there.
    package var floor = Instant.epoch
    /// How late a first attempt may be.
    package var deadline: Duration?

    package init(by session: SessionID, revision: Revision, nonce: ClaimNonce, limit: Int) {
        self.session = session
        self.revision = revision
        self.nonce = nonce
        self.limit = limit
    }

    /// Where to look for the first timer that it may not take yet: in its lanes, and in the others.
    package func probes(at now: Instant) -> [(lanes: TimerLanes, after: Instant)] {
        [(lanes, now), (TimerLanes.all.subtracting(lanes), now.advanced(by: .zero - patience))]
            .filter { !$0.0.isEmpty }
    }

    /// When it may take the timer that waits at `place`.
    package func turn(at place: TimerPlace) -> Instant {
        lanes.has(place.mark) ? place.at : place.at.advanced(by: patience)
    }
}

/// How a run of a timer has ended.
package struct TimerEnd: Equatable, Sendable {
    package let key: TimerKey
    package let completion: Completion

    package init(_ completion: Completion, of key: TimerKey) {
        self.key = key
        self.completion = completion
    }
}

/// What has come of a ``TimerOrder``.
package struct TimerOutcome: Equatable, Sendable {
    /// Why nothing was done, or why a claim has left timers that are due.
    package enum Obstacle: Equatable, Sendable {
        case gone
        /// The job has another revision.
        case stale
        case paused, pool, rate, quota
    }

    package var obstacle: Obstacle?
    /// One for each change, unless there is an obstacle.
    package var answers: [TimerAnswer] = []
    package var grants: [Grant] = []
    /// One for each end.
    package var ends: [FinishOutcome] = []
    /// The runs that it has ended; a repetition has none.
    package var spans: [RunSpan] = []
    /// How many timers it has made, and removed.
    package var added = 0
    package var removed = 0
    /// Whether it has written anything but removals.
    package var hasChanged = false
    /// Those that it has left waiting for a time within ``TimerClaim/horizon``.
    package var soon: [TimerPlace] = []
    /// When the same claim may win more; `nil`: not within the horizon.
    package var next: Instant?
    /// The store's clock.
    package var clock: Instant

    package init(_ obstacle: Obstacle? = nil, at clock: Instant) {
        self.obstacle = obstacle
        self.clock = clock
    }

    /// Takes in that of the order's second half.
    package mutating func append(_ other: Self) {
        obstacle = obstacle ?? other.obstacle
        answers += other.answers
        ends += other.ends
        spans += other.spans
        added += other.added
        hasChanged = hasChanged || other.hasChanged
        soon += other.soon
        clock = other.clock
    }
}

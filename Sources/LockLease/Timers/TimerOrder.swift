// Requests that change one job's timers, and their results.
//
// A delivery is a webhook request stored as a timer. A build is a numbered version of an app.

package import Vocabulary

/// One change to timers of one job; the store makes it in one commit unless it is too large.
package struct TimerOrder: Equatable, Sendable {
    package enum Action: Equatable, Sendable {
        /// Applies changes in order; `capacity` is how many more timers may be created.
        case change([TimerChange], revision: Revision, capacity: Int)
        case claim(TimerClaim)
        case finish([TimerEnd])
        /// Records a kill order for a run in progress, or drops the attempt waiting to follow it.
        ///
        /// If `cancels` is false, the timer is not cancelled: it fails with its run, and a waiting
        /// timer is left alone.
        case kill(TimerKey, KillOrder, cancels: Bool = true)
        /// Removes the oldest timers in a state, up to `through`.
        ///
        /// Only done, cancelled and expired timers qualify or, for a deleted job, any that are not
        /// running.
        case purge(TimerState, through: Instant, limit: Int)
        /// Adds the timers from a backup that do not exist yet.
        case restore([TimerRecord])
    }

    package let job: UID
    package let action: Action

    package init(_ action: Action, of job: UID) {
        self.job = job
        self.action = action
    }

    /// The timers that the order names; a back end loads them and guards against concurrent edits.
    package var ids: [TimerID] {
        let keys: [TimerKey] =
            switch action {
            case .change(let changes, _, _): changes.flatMap(\.keys)
            case .finish(let ends): ends.map(\.key)
            case .kill(let key, _, _): [key]
            case .restore(let timers): timers.map(\.id.key)
            case .claim, .purge: []
            }
        return Set(keys).map { TimerID($0, of: job) }.sorted()
    }

    /// The request tokens of the aliases in this order; see ``TimerSetting/Alias``.
    package var aliasTokens: [UInt64] {
        guard case .change(let changes, _, _) = action else { return [] }
        return changes.compactMap { change -> UInt64? in
            guard case .set(let setting) = change.request else { return nil }
            return setting.alias?.requestToken
        }
    }

    /// The groups that the order's changes name, and that therefore need sequence numbers.
    package var namedGroups: [TimerID] {
        guard case .change(let changes, _, _) = action else { return [] }
        return changes.compactMap { $0.data?.group }.map { TimerID($0, of: job) }
    }

    package var claim: TimerClaim? { if case .claim(let claim) = action { claim } else { nil } }

    /// Whether the order has several items, and therefore ``halves``.
    package var isDivisible: Bool {
        switch action {
        case .change(let changes, _, _): changes.count > 1
        case .finish(let ends): ends.count > 1
        case .restore(let timers): timers.count > 1
        case .claim, .kill, .purge: false
        }
    }

    /// The order split in two, if it is too large for a store; `nil` if it has only one item.
    var halves: (Self, Self)? {
        func split<Item>(_ items: [Item], _ action: ([Item]) -> Action) -> (Self, Self)? {
            guard items.count > 1 else { return nil }
            let middle = items.count / 2
            return (
                Self(action(Array(items[..<middle])), of: job),
                Self(action(Array(items[middle...])), of: job)
            )
        }
        return switch action {
        case .change(let changes, let revision, let capacity):
            split(changes) { .change($0, revision: revision, capacity: capacity) }
        case .finish(let ends): split(ends, Action.finish)
        case .restore(let timers): split(timers, Action.restore)
        case .claim, .kill, .purge: nil
        }
    }

    /// Returns the order with its `capacity` reduced by the timers that `outcome` added.
    func following(_ outcome: TimerOutcome) -> Self {
        guard case .change(let changes, let revision, let capacity) = action else { return self }
        return Self(
            .change(changes, revision: revision, capacity: capacity - outcome.added),
            of: job
        )
    }
}

/// A request to set or change one timer.
package struct TimerChange: Equatable, Sendable {
    package enum Request: Equatable, Sendable {
        case set(TimerSetting)
        case cancel
        /// Schedules another attempt of a failed or expired timer.
        case retry
        /// Changes when a waiting timer starts, and nothing else.
        case move(TimerSetting.Time)
        /// Starts a finished timer again, with the same data.
        case rerun
        /// Applies a new evaluation of a refused delivery, if no other request has replaced it.
        case resolve(Resolution, requestToken: UInt64)
    }

    /// What the job now makes of a webhook request that it had refused.
    package enum Resolution: Equatable, Sendable {
        /// The request is usable, and its duplicates are recognized by this key.
        case accept(TimerSetting, TimerKey)
        case refuse(Reason)
    }

    package let key: TimerKey
    package let request: Request
    /// The idempotency token of the request; `set` has its own in ``TimerSetting``.
    package var requestToken: UInt64?
    /// The state that the timer must have for the request to apply; `nil` for any.
    package var expectedState: TimerState?
    /// Whether a cancellation is an outbox row; `set` says so in its ``TimerSetting``.
    package var isFromOutbox = false

    package init(_ request: Request, _ key: TimerKey) {
        self.key = key
        self.request = request
    }

    package var data: TimerData? {
        switch request {
        case .set(let setting), .resolve(.accept(let setting, _), _): setting.data
        case .cancel, .retry, .move, .rerun, .resolve(.refuse, _): nil
        }
    }

    /// Whether the change stores a webhook request, which the store recognizes if it is repeated.
    package var isDelivery: Bool {
        if case .set(let setting) = request { setting.isDelivery } else { false }
    }

    /// The keys of all timers that the change may write.
    package var keys: [TimerKey] {
        switch request {
        case .resolve(.accept(_, let target), _): [key, target]
        case .set(let setting): [key, setting.alias?.key ?? key]
        case .cancel, .retry, .move, .rerun, .resolve(.refuse, _): [key]
        }
    }
}

/// The parameters of a request that sets a timer.
package struct TimerSetting: Equatable, Sendable {
    package enum Time: Equatable, Sendable {
        case at(Instant)
        /// A delay, measured on the store's clock.
        case after(Duration)

        func resolved(from now: Instant) -> Instant {
            switch self {
            case .at(let instant): instant
            case .after(let duration): now + duration
            }
        }
    }

    /// A second key under which a webhook request may have been stored during an upgrade.
    package struct Alias: Equatable, Sendable {
        let key: TimerKey
        /// A hash of the request's `Idempotency-Key`, by which its timer recognizes a repeat.
        let requestToken: UInt64

        package init(_ key: TimerKey, requestToken: UInt64) {
            self.key = key
            self.requestToken = requestToken
        }
    }

    package var time: Time
    /// The time beyond which replacements cannot postpone the timer.
    package var latest: Time?
    package var data = TimerData()
    /// Whether to replace an existing timer with the same key.
    package var replaces = false
    /// Whether this is a webhook request, which takes the place of a refused one with its key.
    package var isDelivery = false
    /// Whether it is an outbox row, which is the same work however late it is sent again.
    package var isFromOutbox = false
    package var alias: Alias?
    /// The job's `timers.keep`, after which the key of an expired timer is free again.
    package var keep: Duration?
    /// An idempotency token: equal for retries of one request, and different otherwise.
    package var requestToken: UInt64
    /// The request's trace context, if it is traced.
    package var link: TraceContext?
    /// The build of the job's app that makes the request; 0 if it is not known.
    package var build = 0
    /// The store sets it; see ``TimerPlan/sequence``.
    var sequence: Int64 = 0

    package init(_ time: Time, requestToken: UInt64) {
        self.time = time
        self.requestToken = requestToken
    }
}

/// The result of one ``TimerChange``.
package struct TimerResponse: Equatable, Sendable {
    package enum Result: Equatable, Sendable {
        case created, replaced
        /// A timer with this key already exists, and is unchanged.
        case kept
        /// The timer has not started, and never will.
        case cancelled
        /// The timer started before the cancellation arrived.
        case started
        case retried
        /// No failed or expired timer has this key.
        case nothingToRetry
        case moved
        /// No timer with this key is in the state that the request needs.
        case wrongState
        case overQuota
        /// The timer is a refused delivery, which starts only after a successful evaluation.
        ///
        /// For `set`, nothing was stored, because the delivery may repeat one of release 0.3.0.
        case refused
    }

    package let result: Result
    /// The timer's state after the change, without payloads, so that a batch's results are small.
    package let timer: TimerRecord?
    /// Whether the timer was kept because an earlier attempt of the same request has set it.
    package internal(set) var isRepeated = false

    init(result: Result, timer: TimerRecord?) {
        var timer = timer
        timer?.plan.data.payload = ""
        timer?.next?.data.payload = ""
        timer?.plan.data.refusal?.binaryBody = []
        timer?.plan.data.refusal?.headers = [:]
        self.result = result
        self.timer = timer
    }
}

/// A node's request to start the timers that are due.
package struct TimerClaim: Equatable, Sendable {
    /// How far ahead an outcome reports upcoming timers.
    package static let horizon = Duration.seconds(10)
    /// The timer data at which a claim ends, so that its commit fits every store.
    package static let byteLimit = 512 << 10

    package var session: SessionID
    /// The job's revision as the node knows it.
    package var revision: Revision
    package var nonce: ClaimNonce
    package var limit: Int
    /// The hash buckets of timers that the node claims when due; it claims the others only
    /// `takeoverDelay` later.
    package var buckets = TimerBuckets.all
    package var takeoverDelay = Duration.zero
    /// The node's lower bound on the times of waiting timers; stores need not scan before it.
    package var earliest = Instant.epoch
    /// How late a first attempt may be.
    package var deadline: Duration?
    /// How many timers of one group may run at once; `nil` if the job has no groups.
    package var groupLimit: Int?
    /// The builds that can take the timers, if the job runs in workers.
    package var builds: AvailableBuilds?

    package init(by session: SessionID, revision: Revision, nonce: ClaimNonce, limit: Int) {
        self.session = session
        self.revision = revision
        self.nonce = nonce
        self.limit = limit
    }

    /// The claim with the job's `settings`.
    ///
    /// If the job `leadsChain`, it covers all buckets and times, so that deliveries start in order.
    package func under(_ settings: TimerSpec?, leadsChain: Bool = false) -> Self {
        modified(self) {
            ($0.deadline, $0.groupLimit) = (settings?.deadline, settings?.groupLimit ?? groupLimit)
            if leadsChain { ($0.buckets, $0.earliest) = (.all, .epoch) }
        }
    }

    /// Returns the latest claimable due time for the node's own buckets, and for the others.
    package func probes(at now: Instant) -> [(buckets: TimerBuckets, after: Instant)] {
        [(buckets, now), (TimerBuckets.all.subtracting(buckets), now - takeoverDelay)]
            .filter { !$0.0.isEmpty }
    }

    /// Returns when the node may claim the timer that waits at `position`.
    package func claimableTime(at position: TimerPosition) -> Instant {
        buckets.has(position.keyHash) ? position.at : position.at + takeoverDelay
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

/// The result of a ``TimerOrder``.
package struct TimerOutcome: Equatable, Sendable {
    /// Why nothing was done, or why a claim has left timers that are due.
    package enum Obstacle: Equatable, Sendable {
        /// The job is deleted or does not exist.
        case gone
        /// The job's revision differs from that in the order.
        case stale
        /// The job is paused, its pool is full or at its rate limit, or its tenant is at a quota.
        case paused, pool, rate, quota
        /// The due timers wait for a newer build than the node's free workers have.
        case build(through: Instant)
    }

    package var obstacle: Obstacle?
    /// The result of each change; empty if there is an obstacle.
    package var responses: [TimerResponse] = []
    package var grants: [Grant] = []
    /// Whether a claim has turned timers into pending starts of their job's chain.
    package var hasStartedChains = false
    /// The result of each reported end of a run.
    package var ends: [FinishOutcome] = []
    /// The spans of the runs that the order ended; empty if the order was already applied.
    package var spans: [RunSpan] = []
    /// The numbers of timers that the order created and removed.
    package var added = 0
    package var removed = 0
    /// Whether the order wrote anything other than removals.
    package var hasChanged = false
    /// The timers that the order left waiting and that are due within ``TimerClaim/horizon``.
    package var dueSoon: [TimerPosition] = []
    /// When repeating the claim may win more timers; `nil` if not within the horizon.
    package var next: Instant?
    /// The store's clock.
    package var clock: Instant

    package init(_ obstacle: Obstacle? = nil, at clock: Instant) {
        self.obstacle = obstacle
        self.clock = clock
    }

    /// Merges in the outcome of the second half of a split order.
    mutating func append(_ other: Self) {
        obstacle = obstacle ?? other.obstacle
        responses += other.responses
        ends += other.ends
        spans += other.spans
        added += other.added
        hasChanged = hasChanged || other.hasChanged
        dueSoon += other.dueSoon
        clock = other.clock
    }
}

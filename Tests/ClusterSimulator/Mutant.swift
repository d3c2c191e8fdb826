// Deliberately injected bugs: if one of them goes undetected, the checks are too weak.

/// A plausible bug, which is injected into the simulation and never into the product.
package enum Mutant: String, CaseIterable, Sendable {
    /// The store takes a claim whose cursor lies behind its own.
    case cursorNotCompared = "cursor-not-compared"
    /// Instants are claimed if there is no record of them, and records are pruned.
    case recordsInsteadOfCursor = "records-instead-of-cursor"
    /// A node trusts its session from the time of the store's response, not of its own request.
    case trustFromAnswer = "trust-from-answer"
    /// A session is expired although its beat moved on.
    case expireWithoutBeat = "expire-without-beat"
    /// The next attempt gets the fence of the one before.
    case fenceNotRaised = "fence-not-raised"
    /// A finish counts whatever became of the run meanwhile.
    case finishWithoutFence = "finish-without-fence"
    /// A claim of unknown outcome is sent again under another id.
    case newIDForUnknown = "new-id-for-unknown"
    /// A claim of unknown outcome counts as refused.
    case unknownIsRefused = "unknown-is-refused"
    /// The outcome of an unanswered claim is looked up, instead of resending the claim.
    case unknownIsRead = "unknown-is-read"
    /// An edit drops the job's eras, which record its earlier schedules.
    case editWithoutEras = "edit-without-eras"
    /// A master stamps edits with its own clock, whatever the others' say.
    case masterClockBelieved = "master-clock-believed"
    /// Each node checks only its own runs before it starts another.
    case overlapIsLocal = "overlap-is-local"
    /// Only the first in the ranking ever claims.
    case onlyFirstClaims = "only-first-claims"
    /// No node checks whether the store was rolled back.
    case historyIgnored = "history-ignored"
    /// A new session gets the number of one that has been.
    case sessionReused = "session-reused"
    /// Time spent suspended does not count.
    case suspendNotCounted = "suspend-not-counted"
    /// One node has other rules for time zones, and takes part.
    case zonesDiffer = "zones-differ"
    /// An edit does not wait for the store's confirmation, so stale claims still succeed.
    case staleRevisionTaken = "stale-revision-taken"
    /// A node runs its copy of a job even if that differs from the one that the grant names.
    case bodyNotCompared = "body-not-compared"
    /// The session is not looked at in the claim.
    case deadSessionClaims = "dead-session-claims"
    /// The node starts what was granted without looking at its trust.
    case startWithoutTrust = "start-without-trust"
    /// The store takes instants that lie in its future.
    case futureTaken = "future-taken"
    /// What waits in a queue is dropped.
    case queueDropped = "queue-dropped"
    /// Missed times are skipped without a record.
    case silentSkip = "silent-skip"
    /// Nobody gives the runs of a dead session their verdict.
    case noTakeover = "no-takeover"
    /// A follower's start is written apart from its upstream run's end, and so can be lost.
    case followUpApart = "follow-up-apart"
    /// The end of one shard also counts another open shard as succeeded.
    case partCountedTwice = "part-counted-twice"
    /// A node checks that a pool has room, and claims afterwards.
    case poolCheckedBefore = "pool-checked-before"
    /// What is due and what comes next are two queries, each with its own clock reading.
    case startsByTwoClocks = "triggers-by-two-clocks"
    /// Whether another attempt follows is guessed from the number of this one.
    case retryGuessed = "retry-guessed"
    /// One successful shard counts as the success of its whole scheduled time.
    case partForWhole = "part-for-whole"
    /// An alert that was refused once is given up.
    case refusalIsFinal = "refusal-is-final"
    /// A new notifier does not see that its predecessor was sending.
    case sendingForgotten = "sending-forgotten"
    /// A runner sends whatever it is handed, however late.
    case deadlineIgnored = "deadline-ignored"
    /// A notifier's commit counts although another has taken over.
    case notifierUnfenced = "courier-unfenced"
    /// A retry by hand is a start like any other.
    case retryIsNewInstant = "retry-is-new-instant"
    /// A follower that has run for an instant does not run for it again.
    case againLeavesFollowers = "again-leaves-followers"
    /// A backfill's next instant waits only for the first job.
    case backfillSideBySide = "backfill-side-by-side"
    /// A cancel is called in time because its timer was waiting a moment before.
    case cancelByEarlierLook = "cancel-by-earlier-look"
    /// A timer whose node has died is taken for one that never began.
    case lostTimerReturned = "lost-timer-returned"
    /// A run that its node has not started is reported as lost.
    case unstartedRunLost = "unstarted-run-lost"
    /// The store takes no notice of what a node reports after its run was taken over.
    case lateReportDropped = "late-report-dropped"
    /// Every task is ended when its node has not reached the store for 0.6 of a term.
    case outageEndsAll = "outage-ends-all"
    /// No task is ended while its node cannot reach the store.
    case outageEndsNone = "outage-ends-none"
    /// A runner that was stalled acts on its deadlines before it reads the exits that wait.
    case deadlineBeforeExit = "deadline-before-exit"
    /// A failure that is reported after a takeover leaves the run lost.
    case lateFailureIgnored = "late-failure-ignored"
    /// A task that was stopped in an outage counts as one whose end is unknown.
    case stoppedTakenForUnknown = "stopped-taken-for-unknown"
    /// No node asks its peers in an outage.
    case outageNotExtended = "outage-not-extended"
    /// A node goes on without the store although its peers have promised nothing.
    case promiseAssumed = "promise-assumed"
    /// A node takes runs over at once, whether or not their node has asked it.
    case peerListIgnored = "peer-list-ignored"
    /// The store lists only the oldest starts of the whole cluster.
    case oneWindowOfStarts = "one-window-of-starts"
    /// A new jitter also moves the times that have run, or are waiting out their delay.
    case jitterMovesAtOnce = "jitter-moves-at-once"
    /// Running timers are never audited.
    case timersNotAudited = "timers-not-audited"
    /// A claim starts one timer more in a group than its job allows.
    case groupLimitExceeded = "group-limit-exceeded"
}

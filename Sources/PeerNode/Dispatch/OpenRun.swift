internal import LockLease
internal import Manifests
internal import Runner
internal import Scheduler
internal import Vocabulary

/// A run that this node has won, with the settings that its completion needs.
struct OpenRun {
    let holder: Occupancy.Holder
    let slot: HeldSlots.Kind
    let isApproval: Bool
    private let session: SessionID
    private let retries: RetryPolicy
    private let lane: CommitLane
    private let timer: TimerKey?
    private let isSkippedInOutage: Bool
    private let freeAttempts: Int

    /// `spec` is `nil` if the job is not in this node's list.
    init(
        _ grant: Grant,
        of spec: JobSpec?,
        in tenant: String,
        by session: SessionID,
        lane: CommitLane
    ) {
        let kind = spec?.task.kind
        holder = Occupancy.Holder(grant.key.job, of: tenant)
        slot = kind == .worker ? .ofWorker : grant.cause.timer == nil ? .ofNode : .ofTimers
        isApproval = kind == .approval
        self.session = session
        self.lane = lane
        retries = spec?.retries ?? RetryPolicy()
        timer = grant.cause.timer
        freeAttempts = grant.freeAttempts
        isSkippedInOutage = grant.cause == .schedule && spec?.storeLoss == .skip
    }

    /// The run as it has ended; `isInOutage` says that the node cannot rely on its session now.
    func ended(with report: RunReport, isInOutage: Bool) -> EndedRun {
        EndedRun(
            session: session,
            report: report,
            retries: retries,
            lane: lane,
            timer: timer,
            isSkippedIfUnstarted: isInOutage && isSkippedInOutage,
            freeAttempts: freeAttempts
        )
    }
}

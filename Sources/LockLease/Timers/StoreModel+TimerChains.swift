// Turns the webhook deliveries of a job that other jobs follow into starts of that chain.

internal import Vocabulary

extension StoreModel {
    /// The most chains that one claim starts, so that its commit fits every store.
    private static let chainsPerClaim = 8
    private static let chainPollInterval = Duration.milliseconds(250)

    /// How many deliveries to `job` may become starts now.
    ///
    /// One start may wait while the job runs. Further deliveries stay timers, which backups keep.
    /// They also do so once the chain's backlog is half that at which a follower skips starts.
    mutating func roomForChains(of job: JobCursor) -> Int {
        let backlog = chain(from: job.uid).reduce(0) { $0 + pendingStarts(of: $1.uid).count }
        let own = max(1, job.capacity - job.open) - pendingStarts(of: job.uid).count
        return min(own, Self.chainsPerClaim, StepIndex.backlogLimit / 2 - backlog)
    }

    /// Adds a pending start of `job` for each of the first `timers`, which are then done.
    ///
    /// Both happen in one commit, so a delivery starts its chain exactly once.
    mutating func startChains(for timers: [TimerRecord], of job: JobCursor, _ call: inout TimerCall)
    {
        guard !timers.isEmpty else { return call.outcome.next = now }
        let room = roomForChains(of: job)
        guard room > 0 else { return call.outcome.next = now + Self.chainPollInterval }
        for var timer in timers.prefix(room) {
            var inputs = timer.plan.data.inputs
            inputs[InputName.delivery] = timer.id.key.text
            // Two copies of a large body would not fit into one transaction of etcd.
            inputs[InputName.payload] = timer.plan.data.isLarge ? nil : timer.plan.data.payload
            let start = addStart(of: job, named: job.name, .webhook(timer.id.key), inputs: inputs)
            timer.chainTime = start.key.scheduledTime
            timer.enter(.done, at: now)
            save(timer, &call)
        }
        call.outcome.hasStartedChains = true
        call.outcome.next = now
    }
}

extension LeaseStore {
    /// Returns `step` with the body of the delivery that has started it, as the task gets it.
    ///
    /// A step stores no large body, and a rebuilt step none at all; it is then read from the timer.
    func addingDelivery(to step: FlowStep, of run: RunKey) async throws(StoreError) -> FlowStep {
        guard let key = step.inputs[InputName.delivery] else { return step }
        var step = step
        var body = step.inputs[InputName.payload]
        if body == nil, let timer = try await timer(TimerID(TimerKey(key), of: run.job)),
            timer.chainTime == run.scheduledTime
        {
            body = timer.plan.data.payload
        }
        if body == nil { step.withheld[InputName.payload] = .forgotten }
        step.inputs[InputName.payload] = body == "" ? nil : body
        return step
    }
}

// Splits a scheduled time into shards, each of which is claimed separately.

internal import Vocabulary

extension StoreModel {
    /// Determines the shards of `key`, and creates pending starts for the first of them.
    mutating func createShards(_ key: RunKey, _ cause: Cause, of job: JobCursor) {
        let nodes = claimContext?.nodes ?? []
        let lastAttempt = step(job.uid, key.scheduledTime).attempt
        var step = begin(key, cause, of: job)
        // The state is the worst of the shards' outcomes, so it begins as the mildest, `.skipped`.
        (step.state, step.shards.firstAttempt) = (.skipped, max(key.attempt, lastAttempt + 1))
        switch job.flow.shards {
        case .count(let count): step.shards.count = count
        case .nodes: (step.shards.count, step.shards.nodes) = (nodes.count, nodes)
        // Without executors, a single shard fails and reports the reason.
        case .executors: step.shards.count = max(1, nodes.count)
        case .input(let name):
            let text = step.inputs[name]
            if let count = text.flatMap({ Int($0.trimmed) }), (0...Sharding.limit).contains(count) {
                step.shards.count = count
            } else {
                step.state = .failed
                step.reason =
                    step.withheld[name].map { "{{\(name)}} \($0.reason.text)" }
                    ?? "{{\(name)}} is \(text?.quoted ?? "not set"); write 0 to \(Sharding.limit)"
            }
        case nil: break
        }
        if step.shards.count == 0 {
            if step.reason.isEmpty { step.reason = Reasons.steps.stepWithoutShards().text }
            put(.single(key.scheduledTime, because: .after), of: job.uid)
        }
        issueShards(step, of: job, key.scheduledTime)
    }

    /// Creates pending starts for further shards, or ends the step after its last shard.
    mutating func issueShards(_ step: FlowStep, of job: JobCursor, _ time: Instant) {
        var step = step
        let attempt = step.shards.firstAttempt
        while let number = step.shards.issue() {
            let shard = Shard(index: number, of: step.shards.count)
            let key = RunKey(job: job.uid, scheduledTime: time, shard: shard, attempt: attempt)
            let node = step.shards.nodes.dropFirst(number - 1).first
            add(key, of: job.name, .shard(on: node), notBefore: now)
        }
        guard step.shards.live.isEmpty else { return save(step, job.uid, time) }
        step.phase = .ended
        end(step, of: job, time)
    }

    /// Reruns the shards that failed or never finished, leaving the others unchanged.
    mutating func resumeShards(_ step: FlowStep, of job: JobCursor, _ time: Instant) {
        var step = step
        step.clearFailedShardResults()
        step.shards.toRerun += step.shards.failed + step.shards.live
        step.shards.toRerun.sort(by: >)  // `issue()` takes them from the end, lowest first.
        (step.shards.failed, step.shards.live, step.shards.isStopped) = ([], [], false)
        step.shards.firstAttempt = step.attempt + 1
        step.state = step.shards.ended > 0 ? .succeeded : .skipped
        issueShards(step, of: job, time)
    }

    /// Stops creating pending starts for the remaining shards of a scheduled time.
    mutating func haltShards(of job: UID, _ time: Instant) {
        var step = step(job, time)
        guard step.phase == .begun, step.shards.count > 0 else { return }
        (step.shards.isStopped, step.state) = (true, step.state.worse(.killed))
        save(step, job, time)
    }

    /// Withdraws all waiting starts of one scheduled time.
    mutating func stop(_ job: JobCursor, _ time: Instant) {
        haltShards(of: job.uid, time)
        for start in pendingStarts(of: job.uid) where start.key.scheduledTime == time {
            withdraw(start)
        }
    }

    /// The scheduled times with an open run, or with a pending start whose cause `counts` accepts.
    mutating func activeTimes(of job: UID, counting counts: (Cause) -> Bool) -> [Instant] {
        let waiting = pendingStarts(of: job).filter { counts($0.cause) }.map(\.key.scheduledTime)
        return Set(waiting + open { $0.key.job == job }.map(\.record.key.scheduledTime)).sorted()
    }
}

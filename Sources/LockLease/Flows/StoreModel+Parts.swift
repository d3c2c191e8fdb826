// Splits a scheduled time into shards, each of which is claimed separately.

internal import Vocabulary

extension StoreModel {
    /// Determines the shards of `key`, and creates triggers for the first of them.
    mutating func divide(
        _ key: RunKey,
        _ cause: Cause,
        of job: JobCursor,
        _ snapshot: ClaimContext?,
        at now: Instant
    ) {
        let nodes = snapshot?.nodes ?? []
        let lastAttempt = step(job.uid, key.instant).attempt
        var step = begin(key, cause, of: job, snapshot, at: now)
        (step.state, step.parts.firstAttempt) = (.skipped, max(key.attempt, lastAttempt + 1))
        switch job.flow.shards {
        case .count(let count): step.parts.count = count
        case .nodes: (step.parts.count, step.parts.nodes) = (nodes.count, nodes)
        // Without executors, a single shard fails and reports the reason.
        case .executors: step.parts.count = max(1, nodes.count)
        case .input(let name):
            let text = step.inputs[name]
            if let count = text.flatMap({ Int($0.trimmed) }), (0...Sharding.limit).contains(count) {
                step.parts.count = count
            } else {
                step.state = .failed
                step.reason =
                    step.withheld[name].map { "{{\(name)}} \($0.reason.text)" }
                    ?? "{{\(name)}} is \(text?.quoted ?? "not set"); write 0 to \(Sharding.limit)"
            }
        case nil: break
        }
        if step.parts.count == 0 {
            if step.reason.isEmpty { step.reason = Reasons.steps.stepWithoutParts().text }
            put(.single(key.instant, because: .after), of: job.uid, at: now)
        }
        issueParts(step, of: job, key.instant, at: now)
    }

    /// Creates triggers for further shards, or ends the step after its last shard.
    mutating func issueParts(
        _ step: FlowStep,
        of job: JobCursor,
        _ instant: Instant,
        at now: Instant
    ) {
        var step = step
        while let number = step.parts.issue() {
            let key = RunKey(
                job: job.uid,
                instant: instant,
                shard: Shard(index: number, of: step.parts.count),
                attempt: step.parts.firstAttempt
            )
            let node = step.parts.nodes.dropFirst(number - 1).first
            _ = add(key, of: job.name, .part(on: node), Lineage(), notBefore: now)
        }
        guard step.parts.live.isEmpty else { return save(step, job.uid, instant, at: now) }
        step.phase = .ended
        end(step, of: job, instant, at: now)
    }

    /// Reruns the shards that failed or never finished, leaving the others unchanged.
    mutating func resumeParts(
        _ step: FlowStep,
        of job: JobCursor,
        _ instant: Instant,
        at now: Instant
    ) {
        var step = step
        step.forgetValuesOfFailedParts()
        step.parts.again = (step.parts.again + step.parts.failed + step.parts.live).sorted(by: >)
        (step.parts.failed, step.parts.live, step.parts.isStopped) = ([], [], false)
        step.parts.firstAttempt = step.attempt + 1
        step.state = step.parts.ended > 0 ? .succeeded : .skipped
        issueParts(step, of: job, instant, at: now)
    }

    /// Stops creating triggers for the remaining shards of a scheduled time.
    mutating func haltParts(of job: UID, _ instant: Instant, at now: Instant) {
        var step = step(job, instant)
        guard step.phase == .begun, step.parts.count > 0 else { return }
        (step.parts.isStopped, step.state) = (true, step.state.worse(.killed))
        save(step, job, instant, at: now)
    }

    /// Withdraws all waiting starts of one scheduled time.
    mutating func stop(_ job: JobCursor, _ instant: Instant, at now: Instant) {
        haltParts(of: job.uid, instant, at: now)
        for trigger in triggers(of: job.uid) where trigger.key.instant == instant {
            withdraw(trigger, at: now)
        }
    }

    /// The scheduled times that have an open run, or a trigger whose cause satisfies `counts`.
    mutating func instantsUnderWay(of job: UID, counting counts: (Cause) -> Bool) -> [Instant] {
        let waiting = triggers(of: job).filter { counts($0.cause) }.map(\.key.instant)
        return Set(waiting + open { $0.key.job == job }.map(\.record.key.instant)).sorted()
    }
}

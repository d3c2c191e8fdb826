// Simulates the alerts that policies would have sent for past runs.

package import Vocabulary

/// Replays runs through the real alerting state machines, assuming that every request succeeds and
/// no incident is acknowledged.
package struct PolicySimulation {
    private var alerts = AlertMachine()
    private var queues: [ObjectKey: ChannelQueue] = [:]
    /// Per channel, the number of alerts and of the messages they were grouped into.
    package private(set) var counts: [String: (alerts: Int, messages: Int)] = [:]
    package let runCount: Int

    /// Runs the simulation, checking for reminders 1,000 times overall and at every state change.
    package init(
        _ rules: MessageRules,
        runs: [RunRecord],
        jobs: [UID: JobSpec],
        until end: Instant,
        offset: Policy.ZoneOffset
    ) {
        alerts.rules = rules.backdated
        runCount = runs.count
        let consequences = RunConsequence.of(runs)
        let finished = runs.compactMap { run in run.finishedAt.map { (end: $0, run: run) } }
        var rest = finished.sorted { $0.end < $1.end }[...]
        var now = rest.first?.end ?? end
        let stride = max(.seconds(1), now.duration(to: end) / 1_000)
        var nextCheck = now
        while now <= end || !rest.isEmpty {
            let open = alerts.open.count
            if let next = rest.first, next.end <= now {
                let run = rest.removeFirst().run
                alerts.handleEnd(
                    RunEnd(run, consequences[run.id] ?? .unrecorded, job: jobs[run.key.job])
                )
            }
            if open != alerts.open.count || alerts.noticeCount > 0 || now >= nextCheck {
                queueMessages(at: now, offset)
            }
            if now >= nextCheck { nextCheck = now + stride }
            let next = min(nextCheck, rest.first?.end ?? nextCheck)
            send(from: now, until: next)
            now = next
        }
        queueMessages(at: end, offset)
        send(from: now, until: now + .seconds(86_400))  // The queues get a day to empty.
    }

    private mutating func queueMessages(at now: Instant, _ offset: Policy.ZoneOffset) {
        alerts.settle(at: now)
        var messages = alerts.takeNotices(at: now, silences: [], offset: offset)
        while alerts.hasDueMessages(at: now, offset: offset) {
            messages += alerts.takeMessages(at: now, silences: [], offset: offset)
        }
        for message in messages {
            _ = queues[message.channelKey, default: ChannelQueue()].add(message)
            counts[message.address.channel, default: (0, 0)].alerts += 1
        }
    }

    /// Simulates delivering the queued messages during this period, and counts them.
    private mutating func send(from start: Instant, until end: Instant) {
        for (key, channel) in alerts.rules.channels {
            var now = start
            while now < end, queues[key]?.messages.isEmpty == false {
                guard queues[key]?.start(channel, at: now) != nil else {
                    now = now + .seconds(1)
                    continue
                }
                _ = queues[key]?.finish(Attempt(.sent, ""), of: channel.type, at: now)
                counts[key.name]?.messages += 1
            }
        }
    }
}

extension RunConsequence {
    /// Infers from `runs` what followed each of them: another attempt, other shards, or nothing.
    package static func of(_ runs: [RunRecord]) -> [RunID: Self] {
        var consequences: [RunID: Self] = [:]
        let byTime = Dictionary(grouping: runs) {
            RunKey(job: $0.key.job, scheduledTime: $0.key.scheduledTime)
        }
        for attempts in byTime.values {
            let lasts = Dictionary(grouping: attempts, by: \.key.shard).values.compactMap { shard in
                shard.max { $0.key.attempt < $1.key.attempt }
            }
            for run in attempts { consequences[run.id] = .attempt }
            for run in lasts { consequences[run.id] = .shardsPending }
            guard lasts.allSatisfy({ !$0.state.isOpen }),
                let last = lasts.max(by: { ($0.finishedAt ?? .epoch) < ($1.finishedAt ?? .epoch) })
            else { continue }
            consequences[last.id] = .finished(
                lasts.first { !$0.state.isSuccessful }?.state ?? last.state
            )
        }
        return consequences
    }
}

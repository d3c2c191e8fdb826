import Fields
import LockLease
import Testing
import Vocabulary
@testable import Messages

private func at(_ seconds: Int) -> Instant { start.advanced(by: .seconds(seconds)) }

private func rules(_ policy: [String: Value], type: Value = "wecom") -> MessageRules {
    var rules = MessageRules()
    rules.add(
        ObjectKey(tenant: "acme", kind: .channel, name: "ops"),
        body: ["spec": ["type": type]]
    )
    rules.add(
        ObjectKey(tenant: "acme", kind: .policy, name: "ops"),
        body: ["spec": (["when": "failed", "channel": "ops", "to": "ada"] as Value).with(policy)]
    )
    return rules
}

private let plainJob = JobSpec(task: .shell(ShellTask(command: "true")))

private func run(
    _ state: RunState,
    _ second: Int,
    _ name: String = "backup",
    attempt: Int = 1,
    shard: Shard = .whole
) -> RunRecord {
    RunRecord(
        id: RunID("R\(second)"),
        key: RunKey(job: UID(name), scheduledTime: start, shard: shard, attempt: attempt),
        name: ObjectKey(tenant: "acme", kind: .job, name: name),
        cause: .schedule,
        fence: FencingToken(Int64(second)),
        revision: .zero,
        node: NodeName("n1"),
        session: SessionID(1),
        state: state,
        claimedAt: start,
        finishedAt: at(second),
        ending: RunEnding(legacyText: "exit 1")
    )
}

extension AlertMachine {
    /// Processes an end as a member of 0.2.0 reports it.
    mutating func ended(_ run: RunRecord, of job: JobSpec?) {
        handleEnd(RunEnd(run, .unrecorded, job: job))
    }

    fileprivate init(policy: [String: Value]) {
        self.init()
        rules = MessagesTests.rules(policy)
    }

    /// Ends `runs`, and returns the recipients of the alerts (`ada`) and recoveries (`ada ok`) due.
    ///
    /// The machine is first rebuilt from its stored incidents, as after a change of notifier. The
    /// time zone offset is one hour.
    fileprivate mutating func recipients(
        atSecond second: Int,
        after runs: RunRecord...,
        job: JobSpec = plainJob,
        silences: [Silence] = []
    ) -> [String] {
        for run in runs { ended(run, of: job) }
        let known = rules
        self = Self(incidents.values.compactMap { Incident($0.value) })
        rules = known
        return takeMessages(at: at(second), silences: silences) { _, _ in 3_600 }.map {
            $0.address.recipient + ($0.alert?.isRecovery == true ? " ok" : "")
        }
    }
}

@Suite struct Alerts {
    @Test func `use the default text if their template expands beyond the limit`() {
        let failed = run(.failed, 1)
        let incident = Incident(
            failed.topic(.failed),
            since: start,
            reason: String(repeating: "x", count: 200),
            run: failed,
            job: plainJob
        )
        func title(repeats: Int) -> String {
            let text = String(repeating: "{{reason}}", count: repeats)
            let template = MessageTemplate(
                TemplateSpec(lenient: ["title": "mine", "text": .string(text)]),
                language: nil
            )
            return AlertRenderer(language: .english).document(of: incident, by: template).title
        }
        // The limit is 64 KiB: 300 reasons of 200 bytes fit, and 400 do not.
        #expect(title(repeats: 300) == "mine")
        #expect(title(repeats: 400).hasPrefix("FAILED backup: xxx"))
    }

    @Test func `report each state change once, even several between two checks`() {
        var alerts = AlertMachine(policy: [:])
        #expect(alerts.recipients(atSecond: 1, after: run(.succeeded, 0), run(.killed, 1)) == [])
        #expect(
            alerts.recipients(
                atSecond: 5,
                after: run(.failed, 2),
                run(.succeeded, 3),
                run(.timedOut, 4)
            ) == [
                "ada", "ada ok", "ada",
            ]
        )
        // A further failure belongs to the incident that is already open.
        #expect(alerts.recipients(atSecond: 6, after: run(.failed, 6)) == [])
    }

    @Test func `stay as they are when a new notifier reads their events again`() {
        var alerts = AlertMachine(policy: [:])
        let runs = [run(.failed, 1), run(.succeeded, 2), run(.failed, 3)]
        for each in runs { alerts.ended(each, of: plainJob) }
        var successor = AlertMachine(alerts.incidents.values.compactMap { Incident($0.value) })
        successor.rules = alerts.rules
        for each in runs { successor.ended(each, of: plainJob) }
        #expect(successor.open == alerts.open)
        // There are still two incidents, each with one failure.
        #expect(successor.incidents.values.map(\.count) == [1, 1])
        #expect(successor.recipients(atSecond: 5) == ["ada", "ada ok", "ada"])
        successor.ended(run(.succeeded, 6), of: plainJob)
        // The job failed again soon after recovering, so it must now stay healthy for 300 s.
        successor.settle(at: at(400))
        #expect(successor.recipients(atSecond: 400) == ["ada ok"])
    }

    @Test func `of a skip are not ended by an earlier start that is replayed`() {
        var alerts = AlertMachine(policy: ["when": "not-started"])
        var other = run(.succeeded, 1)
        let skip = SkipRange(from: start, through: at(60), count: 1, reason: .misfire)
        alerts.handleSkip(
            .init(skip, of: other.name, uid: other.key.job, job: plainJob, at: at(60))
        )
        alerts.handleStart(other)
        #expect(alerts.recipients(atSecond: 61) == ["ada"])
        // The first start was claimed before the skip; only one claimed after it is a recovery.
        other.claimedAt = at(120)
        alerts.handleStart(other)
        #expect(alerts.recipients(atSecond: 121) == ["ada ok"])
    }

    @Test
    func `wait for the last retry if the store gives no hint, and for the failure count`() {
        var (alerts, job) = (AlertMachine(policy: ["after": 2]), plainJob)
        // Only a second attempt is final, and the policy alerts at the second final failure.
        job.retries.limit = 1
        #expect(
            alerts.recipients(
                atSecond: 3,
                after: run(.failed, 1),
                run(.failed, 2, attempt: 2),
                run(.failed, 3),
                job: job
            ) == []
        )
        #expect(
            alerts.recipients(atSecond: 4, after: run(.failed, 4, attempt: 2), job: job) == ["ada"]
        )
    }

    @Test func `are held back by a planned silence only once it has begun`() {
        var planned = Silence(subject: "*")
        planned.tenant = "acme"
        planned.start = at(100)
        planned.until = at(999)
        let notified = [99, 100].map { second in
            var alerts = AlertMachine(policy: [:])
            return alerts.recipients(
                atSecond: second,
                after: run(.failed, second),
                silences: [planned]
            )
        }
        #expect(notified == [["ada"], []])
    }

    @Test func `escalate until acknowledged, and send the recovery to exactly those alerted`() {
        var alerts = AlertMachine(policy: [
            "escalate": [["after": "1m", "to": "bob"], ["after": "1m", "to": "eve"]]
        ])
        #expect(alerts.recipients(atSecond: 0, after: run(.failed, 0)) == ["ada"])
        #expect([59, 60].map { alerts.recipients(atSecond: $0) } == [[], ["bob"]])
        var acknowledged = Silence(incident: alerts.incidents.keys.first)
        acknowledged.tenant = "acme"
        acknowledged.until = at(999)
        #expect(alerts.recipients(atSecond: 500, silences: [acknowledged]) == [])
        // The recovery is sent even without the policy, but not to eve, who was never alerted.
        alerts.rules = MessageRules()
        #expect(
            alerts.recipients(atSecond: 600, after: run(.succeeded, 600), silences: [acknowledged])
                == [
                    "ada ok", "bob ok",
                ]
        )
        #expect(alerts.incidents.isEmpty)
    }

    @Test func `are held in quiet hours, and remind once a day`() {
        // `start` is 23:13:20 in the offset of one hour that `recipients` uses.
        var alerts = AlertMachine(policy: ["quiet": "23:00-01:00", "repeat": "1d"])
        #expect(alerts.recipients(atSecond: 0, after: run(.failed, 0)) == [])
        #expect(
            // The quiet hours end after 6,400 s, and the reminder is due a day later, at 92,800 s.
            [6_399, 6_400, 80_000, 92_800, 92_801].map { alerts.recipients(atSecond: $0).count }
                == [
                    0, 1, 0, 1, 0,
                ]
        )
    }

    @Test(
        arguments: [["jobs": "etl/*"], ["owner": "bob"], ["labels": "db"], ["when": "lost"]]
            as [[String: Value]]
    )
    func `leave out what a policy does not name`(_ policy: [String: Value]) {
        var alerts = AlertMachine(policy: policy)
        #expect(alerts.recipients(atSecond: 0, after: run(.failed, 0)) == [])
    }

    @Test func `of a job that keeps overlapping are one incident`() {
        var (alerts, slow) = (AlertMachine(policy: ["when": "not-started"]), run(.succeeded, 90))
        let skip = SkipRange(from: start, through: at(60), count: 1, reason: .overlap)
        alerts.handleSkip(.init(skip, of: slow.name, uid: slow.key.job, job: plainJob, at: at(60)))
        #expect(alerts.recipients(atSecond: 90, after: slow) == ["ada"])
        (slow.claimedAt, slow.finishedAt) = (at(120), at(130))
        alerts.handleStart(slow)
        // The next start does not close the incident; the end of that run without a skip does.
        #expect(alerts.recipients(atSecond: 120) == [])
        #expect(alerts.recipients(atSecond: 130, after: slow) == ["ada ok"])
    }

    @Test(arguments: [RunState.failed, .succeeded])
    func `that were refused count as not sent`(next: RunState) {
        var alerts = AlertMachine(policy: [:])
        alerts.ended(run(.failed, 0), of: plainJob)
        for message in alerts.takeMessages(at: start, silences: [], offset: { _, _ in 0 }) {
            alerts.handleUndelivered(message, at: start)
        }
        // Nobody has received the alert, so a new failure sends it and a success sends nothing.
        #expect(alerts.recipients(atSecond: 1) == [])
        #expect(
            alerts.recipients(atSecond: 2, after: run(next, 2)) == (next == .failed ? ["ada"] : [])
        )
    }

    @Test func `are counted for the past as they would have been sent`() {
        let runs = [run(.failed, 0), run(.succeeded, 5), run(.failed, 100), run(.failed, 200)].map {
            var run = $0
            run.key = RunKey(job: run.key.job, scheduledTime: run.finishedAt ?? start)
            return run
        }
        let past = PolicySimulation(
            rules([:]),
            runs: runs,
            jobs: [UID("backup"): plainJob],
            until: at(900)
        ) { _, _ in 0 }
        // The events at 0, 5 and 100 cause alerts; the first two are grouped into one message, as
        // they are within 20 s. The failure at 200 belongs to the open incident.
        #expect(past.counts.mapValues { [$0.alerts, $0.messages] } == ["ops": [3, 2]])
    }
}

@Suite struct Queues {
    @Test func `name a thousand jobs in a few messages of the smallest chat`() {
        var (alerts, queue, texts) = (AlertMachine(policy: [:]), ChannelQueue(), [String]())
        let names = (0..<1_000).map { "billing/customer_report-\($0)" }
        // 17 jobs fail each second, so all have failed within a minute.
        for second in 0..<90 {
            for name in names.dropFirst(second * 17).prefix(17) {
                alerts.ended(run(.failed, second, name), of: plainJob)
            }
            queue.messages += alerts.takeMessages(at: at(second), silences: []) { _, _ in 0 }
            guard let delivery = queue.start(channel(.wecom), at: at(second)) else { continue }
            texts.append(delivery.channel.text(delivery.message.document, .markdown))
            _ = queue.finish(Attempt(.sent, ""), of: .wecom, at: at(second))
        }
        #expect(texts.count <= 20)
        let words: [Substring] = texts.flatMap { $0.split { " ,\n".contains($0) } }
        let named: [String] = words.filter { $0.hasPrefix("billing") }.map { String($0) }
        #expect(named.sorted() == names.sorted())
    }

    @Test func `do not retry a message that was withdrawn in flight`() {
        var queue = ChannelQueue()
        queue.messages = [message()]
        _ = queue.start(channel(.mail), at: start)
        // The message is in flight, so it ends as withdrawn only when its attempt has ended.
        #expect(queue.withdraw([message().id]) == [])
        let ended = queue.finish(Attempt(.unknown, ""), of: .mail, at: start)
        #expect(ended.map(\.state) == [.withdrawn] && !ended[0].needsResend(in: "R2"))
    }

    @Test func `get no two texts under one key`() throws {
        // The two rows give different texts, but the key is the same for both.
        var task = MessageTask(channel: "ops", template: ["text": "{{row.n}}"])
        task.key = "2026"
        let mailing = try Mailing(task, in: "acme", rules: rules([:]))
        #expect(throws: ValidationError.self) {
            try mailing.messages(
                from: "",
                on: "",
                values: [:],
                table: [["n"], ["1"], ["2"]],
                at: start
            )
        }
    }

    @Test func `keep to the rate limit across a change of notifier`() {
        var queue = ChannelQueue()
        // The rate is 2 per minute, and the minute is padded to 62 s.
        let sent = [0, 1, 2, 59, 62].map { second in
            queue = ChannelQueue(sendRate: queue.sendRate)
            queue.messages = [message()]
            return queue.start(channel(.webhook, ["rate": 2]), at: at(second)) != nil
        }
        #expect(sent == [true, true, false, false, true])
    }

    @Test(arguments: ChannelType.allCases)
    func `resend an unanswered message and say so, unless sending costs money`(_ type: ChannelType)
    {
        var queue = ChannelQueue()
        queue.messages = [message()]
        _ = queue.start(channel(type), at: start)
        _ = queue.finish(Attempt(.unknown, ""), of: type, at: start)
        // The first retry is due after 5 s.
        #expect(queue.start(channel(type), at: at(4)) == nil)
        let title = queue.start(channel(type), at: at(5))?.message.document.title
        #expect(title == ([.sms, .call].contains(type.medium) ? nil : " (possibly sent before)"))
    }

    @Test func `never let the recovery overtake its alert, and drop stale messages`() {
        var (alerts, queue) = (AlertMachine(), ChannelQueue())
        alerts.rules = rules([:], type: "pagerduty")
        for each in [run(.failed, 0), run(.succeeded, 1)] { alerts.ended(each, of: plainJob) }
        queue.messages = alerts.takeMessages(at: start, silences: []) { _, _ in 0 }
        _ = queue.start(channel(.pagerduty), at: start)
        _ = queue.finish(Attempt(.later, ""), of: .pagerduty, at: start)
        // The alert waits for its retry, and the recovery waits behind it.
        #expect(queue.start(channel(.pagerduty), at: at(1)) == nil)
        #expect(queue.expire(.pagerduty, at: at(90_000)).map(\.state) == [.expired, .expired])
    }
}

// Compares the listed problems and the sent alerts with what really happened.

internal import StoreFixtures
import Notifier
internal import LockLease
internal import Messages
internal import Vocabulary

/// Derives from run records when each job was failing, without using the product's rules.
///
/// The rules A1 to A6 are listed in `contributing/simulation.md`.
struct AlertChecker {
    /// A period in which a job was failing.
    private struct FailingPeriod {
        let from: Instant
        var until: Instant?
        /// The newest failure.
        var run: RunRecord
    }

    /// The time without faults after which every alert has been sent: one waits five minutes at
    /// most.
    static let settlingTime = Int64.minutes(7)

    private let alerting: Alerting
    private let world: World
    private var failingPeriods: [Incident.Topic: [FailingPeriod]] = [:]
    /// The runs that another attempt has followed.
    private var retried: Set<RunID> = []
    /// The runs that have ended twice, first as lost and then by a late report.
    private var reportedLate: Set<RunID> = []
    /// The jobs that had a run killed by `overlap: replace`.
    ///
    /// That may count as failing, so they are left out of the checks.
    private var jobsWithOverlapKills: Set<String> = []
    private var lastClaims: [ObjectKey: Int64] = [:]

    /// Collects the ends of runs and which of them were retried, and then replays them in order.
    ///
    /// Only a run that no attempt follows begins or ends a failing period.
    init(_ alerting: Alerting) {
        self.alerting = alerting
        world = alerting.world
        var ends: [(run: RunRecord, consequence: RunConsequence)] = []
        for event in alerting.events.flatMap(\.events) {
            if case .ended(let run, let consequence) = event { ends.append((run, consequence)) }
            guard case .claimed(let run) = event else { continue }
            lastClaims[run.name] = world.time(of: run.claimedAt)
            if case .retry(let former) = run.cause { retried.insert(former) }
            if case .nodeLoss(let former) = run.cause { retried.insert(former) }
        }
        reportedLate = Set(ends.map(\.run).filter(\.ending.replacesLoss).map(\.id))
        for (run, consequence) in ends {
            // A loss that a late report overturned is judged by what followed it at that time.
            let isOverturnedLoss = reportedLate.contains(run.id) && !run.ending.replacesLoss
            let plansAnotherAttempt = consequence == .attempt
            if plansAnotherAttempt, !isOverturnedLoss { retried.insert(run.id) }
            if run.kill?.author == KillOrder.replaceAuthor {
                jobsWithOverlapKills.insert(run.name.name)
            }
            if run.ending.replacesLoss { withdrawLoss(of: run) }
            let isRetried = isOverturnedLoss ? plansAnotherAttempt : retried.contains(run.id)
            guard !isRetried, let time = run.finishedAt else { continue }
            if RunState.failures.contains(run.state) {
                fail(run, at: time)
            } else if case .finished(let state) = consequence, state.isSuccessful {
                succeed(run, at: time)
            }
        }
    }

    private mutating func fail(_ run: RunRecord, at time: Instant) {
        let topic = run.topic(run.state == .lost ? .lost : .failed)
        guard var failingPeriod = failingPeriods[topic]?.last, failingPeriod.until == nil else {
            return failingPeriods[topic, default: []].append(FailingPeriod(from: time, run: run))
        }
        if run.fence > failingPeriod.run.fence { failingPeriod.run = run }
        failingPeriods[topic] = (failingPeriods[topic]?.dropLast() ?? []) + [failingPeriod]
    }

    /// Ends the failing period that consists only of the loss of `run`, which had another outcome.
    private mutating func withdrawLoss(of run: RunRecord) {
        let topic = run.topic(.lost)
        guard var failingPeriod = failingPeriods[topic]?.last, failingPeriod.until == nil else {
            return
        }
        let isOnlyThisLoss = failingPeriod.run.id == run.id && failingPeriod.from == run.finishedAt
        // A success is left to `succeed(_:at:)`.
        let hasOtherOutcome = run.state != .lost && !run.state.isSuccessful
        guard isOnlyThisLoss, hasOtherOutcome else { return }
        failingPeriod.until = run.finishedAt
        failingPeriods[topic] = (failingPeriods[topic]?.dropLast() ?? []) + [failingPeriod]
    }

    private mutating func succeed(_ run: RunRecord, at time: Instant) {
        // A success ends a period only if it is not older than the newest failure, by its fencing
        // token and, for a shard, by its scheduled time.
        for topic in [run.topic(.failed), run.topic(.lost)] {
            guard var failingPeriod = failingPeriods[topic]?.last, failingPeriod.until == nil,
                run.fence >= failingPeriod.run.fence,
                !run.cause.isShard || run.key.scheduledTime >= failingPeriod.run.key.scheduledTime
            else { continue }
            failingPeriod.until = time
            failingPeriods[topic] = (failingPeriods[topic]?.dropLast() ?? []) + [failingPeriod]
        }
    }

    private func report(_ invariant: String, _ subject: String, at time: Int64, _ text: String) {
        world.evidence.report(invariant, at: time, subject, text)
    }

    private var hookAlerts: [(at: Int64, message: Message, alert: Message.Alert)] {
        alerting.arrivals.filter { $0.channel == Alerting.hook }.compactMap { arrival in
            arrival.message.alert.map { (arrival.at, arrival.message, $0) }
        }
    }

    /// Checks, after a time without faults, that exactly the real problems are listed and that the
    /// last alert about each is true.
    func checkStanding(isHealed: Bool = false) {
        let now = world.now
        let since = now - Self.settlingTime
        let isCalm =
            world.evidence.isCalmForAll(since, now) && alerting.hookFaultUntil < since
            && world.nodes.allSatisfy { $0.isUp && world.evidence.isCalm($0.index, since, now) }
        guard isHealed || isCalm else { return }
        alerting.comparisons += 1
        let open = world.storedIncidents.filter { $0.closed == nil }
        let list = Dictionary(open.map { ($0.topic, $0) }) { $1 }
        let lastAlerts = Dictionary(
            hookAlerts.map {
                (Incident.Topic($0.alert.kind, $0.alert.subject, in: SimulatedMaster.tenant), $0)
            }
        ) { $1 }
        checkWaits(list)
        let topics = Set(failingPeriods.keys).union(list.keys).union(lastAlerts.keys)
        for topic in topics.sorted(by: { "\($0)" < "\($1)" }) where topic.kind != .storeTrouble {
            let incident = list[topic]
            let isTold = lastAlerts[topic]?.message.isFiringAlert == true
            if topic.kind.subject == .member, let incident, incident.healthySince == nil {
                report("A1", topic.subject, at: now, "is well, and listed as \(topic.kind)")
            }
            if [.failed, .lost].contains(topic.kind) { check(topic, incident, isTold: isTold) }
            if incident == nil, isTold, !isClosing(topic) {
                report("A4", topic.subject, at: now, "is well, and was last told as \(topic.kind)")
            }
        }
    }

    /// Checks that only jobs with a waiting start are listed as late or without a node, and that a
    /// job which has long had no node is listed.
    private func checkWaits(_ list: [Incident.Topic: Incident]) {
        let now = world.now
        let starts = world.waitingStarts
        for key in Set(starts.keys).union(list.keys.compactMap(\.job)).sorted() {
            guard let (uid, job) = world.job(key), job.pause == nil else { continue }
            let own = starts[key]?.filter { $0.key.job == uid } ?? []
            let waited = now - (own.map { world.time(of: $0.notBefore) }.min() ?? now)
            let hasNode = world.nodes.contains { node in
                job.spec.selector.matches(name: node.name, tags: node.tags)
                    && (!job.spec.route.isFixed || job.spec.route == .node(node.name))
            }
            // The kinds under which the job is listed and has not recovered.
            let open = [Incident.Kind.late, .noNode].filter {
                list[.init($0, of: key)].map { $0.healthySince == nil } == true
            }
            let changed = world.store.model.object(key).map { world.time(of: $0.updatedAt) } ?? now
            // Allow the list 30 seconds to follow an edit or a claim.
            guard now - changed > .seconds(30) else { continue }
            let isSettled = now - (lastClaims[key] ?? 0) > .seconds(30)
            // A start that has waited 15 minutes is listed as late; one more is allowed for that.
            if own.isEmpty, isSettled, let kind = open.first {
                report("A1", key.name, at: now, "has no start that waits, and is listed as \(kind)")
            } else if hasNode, open.contains(.noNode) {
                report("A1", key.name, at: now, "has a node, and is listed without one")
            } else if !hasNode, waited > .minutes(16), !open.contains(.noNode) {
                report("A1", key.name, at: now, "has no node, and is not in the list")
            }
        }
    }

    /// Whether the end of an incident may still be on its way: the incident is still stored, or a
    /// message about its subject was created in the last 30 seconds.
    private func isClosing(_ topic: Incident.Topic) -> Bool {
        world.storedIncidents.contains { $0.topic == topic }
            || world.recoveredState.messages.contains {
                $0.alert?.subject == topic.subject
                    && world.time(of: $0.created) > world.now - .seconds(30)
            }
    }

    private func lastChange(of topic: Incident.Topic) -> Int64 {
        failingPeriods[topic]?.last.map { world.time(of: $0.until ?? $0.from) } ?? 0
    }

    /// Checks that a failing job is listed and alerted on, and that a healthy one is not listed.
    ///
    /// A flapping incident may stay listed for an hour after its recovery, hence the 61 minutes.
    private func check(_ topic: Incident.Topic, _ incident: Incident?, isTold: Bool) {
        let now = world.now
        let lasted = now - lastChange(of: topic)
        guard lasted > .seconds(10), !jobsWithOverlapKills.contains(topic.subject),
            let key = topic.job
        else {
            return
        }
        guard world.job(key) != nil else { return }
        if let failingPeriod = failingPeriods[topic]?.last, failingPeriod.until == nil {
            if incident == nil || incident?.healthySince != nil {
                report("A1", topic.subject, at: now, "is \(topic.kind), and not in the list")
            } else if lasted > Self.settlingTime, !isTold {
                report("A2", topic.subject, at: now, "is \(topic.kind), and nobody was told")
            }
        } else if let incident, incident.healthySince == nil || lasted > .minutes(61) {
            report("A1", topic.subject, at: now, "is well, and listed as \(topic.kind)")
        }
    }

    /// Checks that no message came twice without saying so, that none was false, and that none came
    /// after the end of its incident.
    func checkArrivals() {
        var seen: Set<String> = []
        for arrival in alerting.arrivals where !seen.insert(arrival.message.id).inserted {
            guard !arrival.message.mayBeSent else { continue }
            let title = arrival.message.document.title
            report(
                "A3",
                arrival.message.alert?.subject ?? "",
                at: arrival.at,
                "told twice: \(title)"
            )
        }
        var endedIncidents: Set<String> = []
        for (time, message, alert) in hookAlerts {
            let topic = Incident.Topic(alert.kind, alert.subject, in: SimulatedMaster.tenant)
            if alert.isRecovery {
                endedIncidents.insert(alert.incident)
            } else if endedIncidents.contains(alert.incident) {
                report("A4", alert.subject, at: time, "an alert comes after its end")
            }
            guard [.failed, .lost].contains(alert.kind),
                !jobsWithOverlapKills.contains(alert.subject)
            else {
                continue
            }
            let run = RunID(message.run)
            let isOverturnedLoss = alert.kind == .lost && reportedLate.contains(run)
            if message.isFiringAlert, retried.contains(run), !isOverturnedLoss {
                report("A5", alert.subject, at: time, "is told as \(alert.kind), and was retried")
            }
            let ends = (failingPeriods[topic] ?? []).compactMap(\.until)
            let began = alert.since ?? .epoch
            let hasRecovered = ends.contains { $0 >= began && world.time(of: $0) <= time }
            if alert.ending == .recovered, !hasRecovered {
                report("A4", alert.subject, at: time, "is told as recovered, and has not")
            }
        }
        checkFloods()
    }

    /// Allows eight messages an hour for a job, and two more for each new notifier, which does not
    /// know which jobs have flapped.
    private func checkFloods() {
        var seen: Set<String> = []
        let distinctFailures = hookAlerts.filter {
            $0.alert.kind == .failed && seen.insert($0.message.id).inserted
        }
        let hour = { (instant: Instant) in world.time(of: instant) / .hours(1) }
        let counts = Dictionary(grouping: distinctFailures) {
            "\($0.alert.subject) \(hour($0.message.created))"
        }
        for (_, told) in counts.sorted(by: { $0.key < $1.key }) {
            let first = told[0]
            // A notifier counts if it started in this hour or in one next to it.
            let newNotifiers = alerting.notifierStarts.count {
                abs($0 / .hours(1) - hour(first.message.created)) <= 1
            }
            guard told.count > 8 + 2 * newNotifiers else { continue }
            report(
                "A6",
                first.alert.subject,
                at: first.at,
                "costs \(told.count) messages in an hour"
            )
        }
    }
}

extension RoutePolicy {
    fileprivate var isFixed: Bool { if case .node = self { true } else { false } }
}

// Looks for trouble of which no event tells, because nothing happens.

internal import CronEval
internal import Gossip
internal import JobList
internal import LockLease
internal import Manifests
internal import Messages
internal import Operations
internal import Vocabulary

/// One look a second: at the members, at 200 open runs, and at 200 jobs, each in their turn.
struct Patrol {
    private static let page = 200

    private let host: any CourierHost
    private let schedules: JobSchedules
    private var lastJob: ObjectKey?
    private var lastRun: RunID?
    private var lastIncident = ""
    /// When something was last wrong with a member.
    private var troubles: [Incident.Topic: Instant] = [:]

    init(_ host: any CourierHost) {
        self.host = host
        schedules = JobSchedules(calendars: CalendarCache(replica: host.replica), zones: host.zones)
    }

    mutating func look(_ alerts: inout AlertMachine, at now: Instant) async throws {
        let kinds = Set(alerts.rules.policies.values.joined().flatMap(\.kinds))
        lookAtMembers(&alerts, now)
        try await lookAtIncidents(&alerts, now)
        if kinds.contains(.tooLong) { try await lookAtRuns(&alerts, now) }
        if !kinds.isDisjoint(with: [.late, .notStarted, .noNode]) {
            try await lookAtJobs(&alerts, now)
        }
    }

    private mutating func lookAtMembers(_ alerts: inout AlertMachine, _ now: Instant) {
        for member in host.members {
            let findings: [(Incident.Kind, Bool, String)] = [
                (.nodeDown, member.state == .failed, "it does not answer; see rota node list"),
                (
                    .clockOff, member.isPresent && member.isClockOff,
                    "it takes no runs; see rota doctor"
                ),
                (
                    .listDiverged, member.isPresent && member.isStale,
                    "its list is not the store's; see rota doctor"
                ),
            ]
            for (kind, isWrong, reason) in findings where isWrong {
                for tenant in alerts.rules.policies.keys {
                    let topic = Incident.Topic(kind, member.name.text, in: tenant)
                    troubles[topic] = now
                    alerts.raise(Incident(topic, since: now, reason: reason), at: now)
                }
            }
        }
        // That gossip has forgotten a member does not make it well.
        let known = Set(host.members.map(\.name.text))
        for topic in alerts.open.keys where !topic.kind.isOfJob && known.contains(topic.subject) {
            let last = troubles[topic] ?? now
            troubles[topic] = last
            if last.duration(to: now) > .seconds(60) { alerts.close(topic, at: now) }
        }
    }

    /// Closes those whose job is gone, or whose run has ended unseen.
    private mutating func lookAtIncidents(_ alerts: inout AlertMachine, _ now: Instant) async throws
    {
        let turn = alerts.open.filter { [lastIncident] in $0.kind.isOfJob && $1 > lastIncident }
            .sorted { $0.value < $1.value }.prefix(20)
        lastIncident = turn.count == 20 ? turn.last?.value ?? "" : ""
        for (topic, id) in turn {
            if try await host.replica.record(
                ObjectKey(tenant: topic.tenant, kind: .job, name: topic.subject)
            )?.isDeleted != false {
                alerts.close(topic, isDeleted: true, at: now)
            } else if topic.kind == .tooLong, let run = alerts.incidents[id]?.facts["run"],
                try await host.store.run(RunID(run))?.state != .open
            {
                alerts.close(topic, at: now)
            }
        }
    }

    private mutating func lookAtRuns(_ alerts: inout AlertMachine, _ now: Instant) async throws {
        var filter = RunFilter()
        (filter.states, filter.before, filter.limit) = ([.open], lastRun, Self.page)
        let runs = try await host.store.runs(filter)
        lastRun = runs.count == Self.page ? runs.last?.id : nil
        for run in runs.reversed() where alerts.open[run.topic(.tooLong)] == nil {
            let job = await host.replica.spec(of: run.key.job)
            let reason =
                if case .approval = job?.task { "it still waits: rota run approve \(run.id)" } else
                { "it is still running on \(run.node)" }
            alerts.raise(
                Incident(
                    run.topic(.tooLong),
                    since: run.claimedAt,
                    reason: reason,
                    run: run,
                    job: job
                ),
                at: now
            )
        }
    }

    private mutating func lookAtJobs(_ alerts: inout AlertMachine, _ now: Instant) async throws {
        let page = try await host.replica.records(
            kind: .job,
            tenant: nil,
            after: lastJob,
            limit: Self.page
        )
        lastJob = page.count == Self.page ? page.last?.key : nil
        let records = page.filter { [policies = alerts.rules.policies] in
            policies[$0.key.tenant] != nil
        }
        guard !records.isEmpty else { return }
        let cursors = try await host.store.cursors(of: records.map(\.uid))
        let starts = Dictionary(
            try await host.store.waitingTriggers(in: nil, limit: Self.page).filter {
                [.after, .queued, .catchUp, .replacement].contains($0.cause)
            }.map { ($0.key.job, $0.notBefore) },
            uniquingKeysWith: min
        )
        let nodes = host.members.filter { $0.role == .node && $0.isPresent }
        for record in records {
            guard let job = JobDocument.salvage(record.body)?.job, job.pause(at: now) == nil,
                let cursor = cursors[record.uid]
            else { continue }
            let topic = { Incident.Topic($0, record.key.name, in: record.key.tenant) }
            let app = WorkerNeed(of: job.spec.task, in: record.key.tenant)?.app
            let hasNode = nodes.contains { node in
                job.spec.selector.matches(name: node.name, tags: node.tags)
                    && ServedTenants(tags: node.tags).contains(record.key.tenant)
                    && app.map { node.tags[$0.tag] != nil } ?? true
            }
            if hasNode { alerts.close(topic(.noNode), at: now) }
            let start = max(cursor, record.updatedAt, job.pause?.until ?? cursor)
            let unclaimed = await schedules.schedule(of: record, job)?.next(after: start)
            let ping = try await host.store.nextPing(of: record.uid, job, zones: host.zones)
            guard let due = [unclaimed, starts[record.uid], ping].compactMap(\.self).min(),
                due < now
            else { continue }
            let isMissed = unclaimed.map { $0.advanced(by: job.spec.startDeadline) < now } == true
            let reason =
                "it was due at \(due)"
                + (hasNode ? "; see rota why \(record.key.name)" : ", and no node matches it")
            for kind in [Incident.Kind.late] + (hasNode ? [] : [.noNode])
                + (isMissed ? [.notStarted] : [])
            {
                alerts.raise(
                    Incident(topic(kind), since: due, seen: now, reason: reason, job: job.spec),
                    at: now
                )
            }
        }
    }
}

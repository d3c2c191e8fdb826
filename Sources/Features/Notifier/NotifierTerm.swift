// One node's time as the notifier: read, decide, commit, and only then send.

internal import Documents
internal import Gossip
internal import LockLease
internal import Messages
internal import Membership
internal import Operations
internal import Vocabulary

/// Each round decides a bounded share for every tenant, and commits all of it before it sends.
///
/// The place in the events moves with the incidents that they have changed, and an incident is
/// stored together with its messages. So each event counts once.
struct NotifierTerm {
    /// After so many changes the further events wait for the next round.
    private static let changeLimit = 300
    /// So many scans in a row may fail before that is in the list; thirty seconds.
    private static let blindLimit = 15

    var alerts = AlertMachine()
    var outbox: Outbox
    var committer: Committer
    /// What is sent once all that is pending is committed.
    var deliveries: [Delivery] = []
    /// Whether the last round has left something for the next.
    private(set) var hasMore = true
    private(set) var hasNews = false
    /// The channels for which messages wait since a try has failed by this host's own fault.
    private(set) var faults: Set<ObjectKey> = []
    private let timings: Timings
    private var healthScan: HealthScan
    private var failedScans = 0
    /// As they were last read; a read that fails is no recovery.
    private var failedChecks: [FailedCheck]?
    /// How far the events were taken in; the committer knows how far that is stored.
    private var place: NotifierRecord.Place

    /// Its first commit takes the office from the holder of `record`.
    init(on node: NodeName, after record: [UInt8]?, timings: Timings, at now: Instant) {
        self.timings = timings
        healthScan = HealthScan(timings)
        committer = Committer(after: record)
        committer.record.node = node.text
        // To begin again and again is no work.
        committer.record.worked = committer.record.worked ?? now
        committer.record.handOvers = committer.record.handOvers.filter {
            $1.duration(to: now).magnitude < LeaderElection.handOverPause
        }
        outbox = Outbox(on: node, paces: committer.record.paces)
        place = committer.record.place
    }

    mutating func load(_ recoveredState: RecoveredState, at now: Instant) {
        alerts = AlertMachine(recoveredState.incidents)
        alerts.refreshInterval = timings.alertRefresh
        outbox.load(recoveredState)
        outbox.hurry(at: now) { [record = committer.record] in
            record.hasOnlyOthersFaults(at: $0, at: now)
        }
    }

    mutating func look(withScan: Bool) -> RoundRequest {
        RoundRequest(
            place: place,
            watched: alerts.watched,
            scanned: withScan ? healthScan.turn(among: alerts) : nil,
            awaitsAcknowledgement: committer.record.lostEventsAt != nil
        )
    }

    /// Decides all that follows from `input`.
    mutating func take(
        _ input: RoundInput,
        _ members: [Member],
        at now: Instant,
        offset: Policy.ZoneOffset
    ) {
        hasNews = true
        alerts.rules = input.rules
        committer.record.worked = now
        updateEventLoss(by: input, at: now)
        outbox.take(input.post)
        for alert in input.post.unanswered { alerts.unanswered(alert, at: now) }
        committer.pending.add(each: exchange(&outbox.changes, with: []))
        let hasAll = take(input.batches, at: now)
        let ends = alerts.tellEnds(at: now, silences: input.silences, offset: offset)
        outbox.add(ends, alerts.rules)
        committer.move(
            to: place,
            with: exchange(&outbox.changes, with: []) + takeIncidents(at: now)
        )
        take(scanOf: input, members, at: now)
        // An event that is still unread may be the next failure.
        if hasAll, failedScans == 0 { alerts.settle(at: now) }
        alerts.tell(by: &outbox, silences: input.silences, at: now, offset: offset)
        hasMore = !hasAll || !input.post.isEmpty || !outbox.changes.isEmpty
        collectByTenant(at: now)
    }

    /// A loss of events stays listed until it is acknowledged in the first tenant.
    private mutating func updateEventLoss(by input: RoundInput, at now: Instant) {
        if input.hasLostEvents { committer.record.lostEventsAt = now }
        guard let lostAt = committer.record.lostEventsAt,
            let incident = alerts[.init(.checkFailed, Incident.eventsSubject, in: Tenancy.standard)]
        else { return }
        let isAcknowledged = input.silences.contains {
            $0.incident != nil && lostAt <= $0.since ?? .epoch && $0.covers(incident, at: now)
        }
        if isAcknowledged { committer.record.lostEventsAt = nil }
    }

    private mutating func take(scanOf input: RoundInput, _ members: [Member], at now: Instant) {
        guard input.snapshot != nil || input.scanError != nil else { return }
        failedScans = input.snapshot == nil ? failedScans + 1 : 0
        failedChecks = input.failedChecks ?? failedChecks
        var checks = failedChecks
        if let error = input.scanError, failedScans >= Self.blindLimit {
            let reason = Reasons.omissions.scanFails(error.cut(to: 200))
            checks = (checks ?? []) + [.notifier(on: NodeName(committer.record.node), reason)]
        }
        if let loss = committer.record.eventLoss {
            // No member has this name, so the incident outlasts a hand-over and never recovers.
            checks?.append(.notifier(on: NodeName(Incident.eventsSubject), loss))
        }
        healthScan.take(members, failing: checks, into: &alerts, at: now)
        if let snapshot = input.snapshot {
            healthScan.take(snapshot, members, into: &alerts, at: now)
        }
    }

    /// Answers whether these were all that the store has.
    private mutating func take(_ batches: [RoundInput.Batch], at now: Instant) -> Bool {
        if batches.isEmpty { place.readUntil = now }
        for batch in batches {
            guard alerts.changed.count + alerts.noticeCount < Self.changeLimit else { return false }
            for fact in batch.facts { alerts.take(fact) }
            place = batch.place
        }
        return batches.count < RoundInput.batchLimit
    }

    /// Keeps the answer to a request for the next step.
    mutating func hear(_ attempt: Attempt, from channel: ObjectKey, at now: Instant) {
        outbox.hear(attempt, from: channel)
        if attempt.isHostFault {
            faults.insert(channel)
            committer.record.noteFault(at: channel, at: now)
        } else if attempt.outcome == .sent {
            committer.record.forgetFaults(at: channel)
        }
        if !attempt.isHostFault { faults.remove(channel) }
    }

    /// Takes in the channels' answers, and prepares the next requests.
    mutating func step(mayStart: Bool, at now: Instant) {
        deliveries += outbox.step(alerts.rules, mayStart: mayStart, at: now)
        faults = faults.filter(outbox.hasMessages)
        let former = alerts.changed.count
        for report in exchange(&outbox.reports, with: []) { alerts.take(report, at: now) }
        if alerts.changed.count > former { hasMore = true }
        committer.record.paces = outbox.paces
        collectByTenant(at: now)
    }

    /// Hands what has changed to the committer, each tenant's for one commit.
    ///
    /// Messages come before their incidents: if the two are parted and this node dies, an alert is
    /// told twice rather than never.
    private mutating func collectByTenant(at now: Instant) {
        let changes = exchange(&outbox.changes, with: []) + takeIncidents(at: now)
        for (_, part) in Dictionary(grouping: changes, by: \.tenant).sorted(by: { $0.key < $1.key })
        {
            committer.pending.add(together: part)
        }
    }

    private mutating func takeIncidents(at now: Instant) -> [LedgerChange] {
        var changes: [LedgerChange] = []
        for change in alerts.takeChanges() {
            let key = MessageKeys.incidents + change.id
            let write: LedgerWrite =
                change.incident.map { .put(key, JSON.bytes($0.value)) } ?? .remove(key)
            changes.append(LedgerChange(tenant: change.tenant, writes: [write]))
            guard let incident = change.incident, incident.isFull else { continue }
            let omission = Reasons.omissions.tooManyRecipients(incident.topic.subject)
            committer.record.note(omission: omission, in: change.tenant, at: now)
        }
        return changes
    }
}

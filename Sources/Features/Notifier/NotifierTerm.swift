internal import Gossip
internal import LockLease
internal import Messages
internal import Membership
internal import Operations
internal import Vocabulary

/// One node's term as the notifier: read, decide, commit, and only then send.
///
/// It works in rounds of limited size per tenant. Each reads run events from the store, and may
/// include a scan, which looks for problems that produce no event.
///
/// The position in the event feed is committed with the incidents that the events changed, and an
/// incident with its messages, so each event is counted once.
struct NotifierTerm {
    /// The number of changes after which the remaining events wait for the next round.
    private static let changeLimit = 300
    /// The number of consecutive failed scans (thirty seconds) that raises an incident.
    private static let failedScanLimit = 15

    var alerts = AlertMachine()
    var outbox: Outbox
    var committer: Committer
    /// The deliveries to send once all pending changes are committed.
    var deliveries: [MessageDelivery] = []
    /// Whether the last round left work for the next one.
    private(set) var hasMore = true
    /// Whether this term has processed a round yet, and so knows the channels and policies.
    private(set) var hasInput = false
    /// The channels with waiting messages whose last attempt failed because of this host.
    private(set) var failingChannels: Set<ObjectKey> = []
    private let timings: Timings
    private var healthScan: HealthScan
    private var failedScans = 0
    /// The failed checks from the last successful read, so that a failed read is not a recovery.
    private var failedChecks: [FailedCheck]?
    /// The position up to which events were processed; `committer` tracks the stored position.
    private var checkpoint: NotifierRecord.Checkpoint

    /// Starts a term whose first commit takes the leadership from the holder of `record`.
    init(on node: NodeName, after record: [UInt8]?, timings: Timings, at now: Instant) {
        self.timings = timings
        healthScan = HealthScan(timings)
        committer = Committer(after: record)
        committer.record.node = node.text
        // Repeatedly starting a term must not count as progress.
        committer.record.lastActive = committer.record.lastActive ?? now
        committer.record.handOvers = committer.record.handOvers.filter {
            $1.duration(to: now).magnitude < LeaderElection.handOverPause
        }
        outbox = Outbox(on: node, sendRates: committer.record.sendRates)
        checkpoint = committer.record.checkpoint
    }

    mutating func load(_ recoveredState: RecoveredState, at now: Instant) {
        alerts = AlertMachine(recoveredState.incidents)
        alerts.refreshInterval = timings.alertRefresh
        outbox.load(recoveredState)
        // Retry at once on the channels that failed only because of earlier notifiers' hosts.
        outbox.retryNow(at: now) { [record = committer.record] in
            record.hasFailedOnlyElsewhere(at: $0, at: now)
        }
    }

    mutating func nextRequest(withScan: Bool) -> RoundRequest {
        RoundRequest(
            checkpoint: checkpoint,
            watched: alerts.watched,
            scanned: withScan ? healthScan.nextIncidents(among: alerts) : nil,
            awaitsAcknowledgement: committer.record.lostEventsAt != nil
        )
    }

    /// Processes one round's `input` into incidents, messages and pending changes.
    mutating func apply(
        _ input: RoundInput,
        _ members: [Member],
        at now: Instant,
        offset: Policy.ZoneOffset
    ) {
        hasInput = true
        alerts.rules = input.rules
        committer.record.lastActive = now
        updateEventLoss(by: input, at: now)
        outbox.apply(input.inbox)
        for alert in input.inbox.unanswered { alerts.handleUnanswered(alert, at: now) }
        committer.pending.add(each: exchange(&outbox.changes, with: []))
        let isCaughtUp = apply(input.batches, at: now)
        let ends = alerts.takeNotices(at: now, silences: input.silences, offset: offset)
        outbox.add(ends, alerts.rules)
        let changes = takeChanges(at: now)
        committer.move(to: checkpoint, with: changes)
        apply(scanOf: input, members, at: now)
        // An event that is still unread may be the next failure.
        if isCaughtUp, failedScans == 0 { alerts.settle(at: now) }
        alerts.queueMessages(by: &outbox, silences: input.silences, at: now, offset: offset)
        hasMore = !isCaughtUp || !input.inbox.isEmpty || !outbox.changes.isEmpty
        collectByTenant(at: now)
    }

    /// Tracks that events were pruned unread, until a user of the default tenant acknowledges it.
    private mutating func updateEventLoss(by input: RoundInput, at now: Instant) {
        if input.hasLostEvents { committer.record.lostEventsAt = now }
        guard let lostAt = committer.record.lostEventsAt,
            let incident = alerts[.init(.checkFailed, Incident.eventsSubject, in: Tenancy.standard)]
        else { return }
        let isAcknowledged = input.silences.contains {
            $0.incident != nil && lostAt <= ($0.since ?? .epoch) && $0.covers(incident, at: now)
        }
        if isAcknowledged { committer.record.lostEventsAt = nil }
    }

    /// Updates incidents from the round's scan, and reports failing scans and lost events.
    private mutating func apply(scanOf input: RoundInput, _ members: [Member], at now: Instant) {
        guard input.snapshot != nil || input.scanError != nil else { return }
        failedScans = input.snapshot == nil ? failedScans + 1 : 0
        failedChecks = input.failedChecks ?? failedChecks
        var checks = failedChecks
        if let error = input.scanError, failedScans >= Self.failedScanLimit {
            let reason = Reasons.notifierFailures.scanFails(error.truncated(to: 200))
            checks = (checks ?? []) + [.notifier(on: NodeName(committer.record.node), reason)]
        }
        if let loss = committer.record.eventLoss {
            // No member has this name, so the incident outlasts a hand-over and never recovers.
            checks?.append(.notifier(on: NodeName(Incident.eventsSubject), loss))
        }
        healthScan.recordMemberHealth(
            members,
            failing: checks,
            listed: input.listedProblems,
            into: &alerts,
            at: now
        )
        if let snapshot = input.snapshot {
            healthScan.applyScan(snapshot, members, into: &alerts, at: now)
        }
    }

    /// Processes event batches, and returns whether it has caught up with the store.
    private mutating func apply(_ batches: [RoundInput.Batch], at now: Instant) -> Bool {
        if batches.isEmpty { checkpoint.readUntil = now }
        for batch in batches {
            guard alerts.changed.count + alerts.noticeCount < Self.changeLimit else { return false }
            for fact in batch.facts { alerts.apply(fact) }
            checkpoint = batch.checkpoint
        }
        return batches.count < RoundInput.batchLimit  // A full read may have left events.
    }

    /// Saves a request's result for the next step.
    mutating func record(_ attempt: Attempt, from channel: ObjectKey, at now: Instant) {
        outbox.record(attempt, from: channel)
        if attempt.isHostFailure {
            failingChannels.insert(channel)
            committer.record.recordHostFailure(at: channel, at: now)
        } else {
            failingChannels.remove(channel)
            if attempt.outcome == .sent { committer.record.clearHostFailures(at: channel) }
        }
    }

    /// Processes the channels' responses, and prepares the next requests.
    mutating func step(mayStart: Bool, at now: Instant) {
        deliveries += outbox.step(alerts.rules, mayStart: mayStart, at: now)
        failingChannels = failingChannels.filter(outbox.hasMessages)
        let former = alerts.changed.count  // An incident that changes needs another round.
        for report in exchange(&outbox.reports, with: []) { alerts.apply(report, at: now) }
        if alerts.changed.count > former { hasMore = true }
        committer.record.sendRates = outbox.sendRates
        collectByTenant(at: now)
    }

    /// Passes the changes to the committer, grouped into one commit per tenant.
    ///
    /// Messages precede their incidents: if a group is split and this node dies, an alert is sent
    /// twice rather than never.
    private mutating func collectByTenant(at now: Instant) {
        let groups = Dictionary(grouping: takeChanges(at: now), by: \.tenant)
        for tenant in groups.keys.sorted() { committer.pending.add(together: groups[tenant] ?? []) }
    }

    /// Removes and returns the changes of messages, followed by those of incidents.
    private mutating func takeChanges(at now: Instant) -> [LedgerChange] {
        var changes = exchange(&outbox.changes, with: [])
        for change in alerts.takeChanges() {
            let key = MessageKeys.incidents + change.id
            let write = LedgerWrite.setting(key, to: change.incident?.value)
            changes.append(LedgerChange(tenant: change.tenant, writes: [write]))
            guard let incident = change.incident, incident.isAudienceFull else { continue }
            let reason = Reasons.notifierFailures.tooManyRecipients(incident.topic.subject)
            committer.record.record(failure: reason, in: change.tenant, at: now)
        }
        return changes
    }
}

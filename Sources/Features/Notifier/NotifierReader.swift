internal import Gossip
internal import JobList
internal import LockLease
internal import Messages
internal import Operations
internal import Platform
internal import Vocabulary

/// Performs the reads that ``NotifierMachine`` asks for, and makes no decisions.
actor NotifierReader {
    private let host: any NotifierHost
    private let rules: MessageRuleCache
    private let facts: FactFinder
    private var inbox = Inbox()
    private var scanReader: ScanReader

    init(_ host: any NotifierHost, rules: MessageRuleCache) {
        self.host = host
        self.rules = rules
        let calendars = CalendarCache(replica: host.replica)
        let schedules = JobSchedules(calendars: calendars, zones: host.zones)
        facts = FactFinder(store: host.store, replica: host.replica, schedules: schedules)
        scanReader = ScanReader(host, schedules: schedules, facts: facts)
    }

    func leadership() async throws(StoreError) -> Leadership {
        let record = try await host.store.ledger(MessageKeys.notifier)
        let living = try await host.store.sessions().filter { $0.isLive && !$0.isGone }
        return Leadership(record: record, liveNodes: Set(living.map(\.node.name.text)))
    }

    /// Loads the incidents and unsent messages that the previous notifier left.
    func recoveredState() async throws -> RecoveredState {
        let log = MessageLog(host.store)
        let ids = try await host.store.ledger(under: MessageKeys.outbox).map {
            String($0.key.dropFirst(MessageKeys.outbox.count))
        }
        var recoveredState = RecoveredState()
        recoveredState.incidents = try await log.incidents(in: nil)
        recoveredState.messages = try await log.messages(ids, withDocuments: true)
        recoveredState.prunedIDs = Set(ids).subtracting(recoveredState.messages.map(\.id)).sorted()
        scanReader.restart()
        // A lagging replica may lack channels and jobs.
        _ = await host.tailer.catchUp()
        return recoveredState
    }

    /// Reads new run events and posted messages, plus health scan data if requested.
    func input(for request: RoundRequest) async throws -> RoundInput {
        let post = try await readInbox()
        var events: [RunEventBatch]?  // `nil` without a position, or if the events there are gone.
        if let position = request.checkpoint.position {
            events = try await host.store.events(after: position, limit: RoundInput.batchLimit)
        }
        // The data just read may depend on an edit that gossip has not delivered yet.
        let mayOpenIncident =
            events?.contains { $0.events.contains(where: \.mayOpenIncident) } ?? true
        if !post.isEmpty || mayOpenIncident { _ = await host.tailer.catchUp() }
        var input = RoundInput(rules: try await rules.current())
        input.inbox = post
        if let events {
            scanReader.record(events.flatMap(\.events))
            input.batches = try await facts.batches(
                of: events,
                watching: request.watched,
                input.rules
            )
        } else {
            let batch = try await currentStateBatch(request)
            input.batches = [batch]
            // Events were lost only if the epoch is the same: not on a first read or a restore.
            input.hasLostEvents =
                request.checkpoint.position?.epoch == batch.checkpoint.position?.epoch
        }
        if !input.rules.policies.isEmpty || request.awaitsAcknowledgement {
            input.silences = try await MessageLog(host.store).silences(at: SystemClock.wall)
        }
        if let incidents = request.scanned {
            // A failing scan must not delay alerts that come from events.
            do {
                try await InjectedFault.check(BackgroundLoop.healthScan.rawValue)
                let present = Set(host.members.filter(\.isPresent).map(\.name))
                let reports = try await host.store.healthReports(
                    present: present,
                    at: SystemClock.wall
                )
                (input.failedChecks, input.listedProblems) = (reports.checks, reports.problems)
                var scanReader = scanReader  // A copy, which can be mutated across an `await`.
                input.snapshot = try await scanReader.snapshot(
                    of: incidents,
                    watching: request.watched
                )
                self.scanReader = scanReader
            } catch { input.scanError = "\(error)" }
        }
        return input
    }

    /// Reads the next requests to send or cancel messages that members have left in the store.
    private func readInbox() async throws -> InboxContents {
        var inbox = inbox  // An actor's property cannot be mutated across an `await`.
        let items = try await inbox.next(in: host.store)
        self.inbox = inbox
        let posted = items.filter(\.isPosted).map(\.id)
        let log = MessageLog(host.store)
        var post = InboxContents()
        post.unanswered = try await log.messages(posted.compactMap(MessageKeys.unanswered(in:)))
        post.messages = try await log.messages(posted, withDocuments: true)
        post.withdrawn = Set(items.filter(\.isWithdrawn).map(\.id))
        post.prunedIDs = Set(posted).subtracting(post.messages.map(\.id))
        return post
    }

    /// Substitutes each job's current state for events that were not read in time.
    ///
    /// The scan's next round finds the jobs that have begun to fail.
    private func currentStateBatch(_ request: RoundRequest) async throws -> RoundInput.Batch {
        let head = try await host.store.eventHead()
        let now = SystemClock.wall
        scanReader.restart()
        let lastRuns = try await facts.lastEnds(of: request.watched)
        let ends = try await facts.ends(lastRuns, at: now).filter(\.decidesHealth)
        return RoundInput.Batch(ends.map(RunFact.ended), position: head, at: now)
    }
}

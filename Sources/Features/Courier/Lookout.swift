// Reads what the courier asks about.

internal import CronEval
internal import Gossip
internal import JobList
internal import LockLease
internal import Messages
internal import Operations
internal import Platform
internal import Vocabulary

/// Answers the questions of ``CourierMachine`` from the store and the list, and decides nothing.
actor Lookout {
    private let host: any CourierHost
    private let rules: RuleWatch
    private let facts: FactFinder
    private var inbox = Inbox()
    private var round: PatrolRound

    init(_ host: any CourierHost, rules: RuleWatch) {
        self.host = host
        self.rules = rules
        let schedules = JobSchedules(
            calendars: CalendarCache(replica: host.replica),
            zones: host.zones
        )
        facts = FactFinder(store: host.store, replica: host.replica, schedules: schedules)
        round = PatrolRound(host, schedules: schedules, facts: facts)
    }

    func office() async throws(StoreError) -> Office {
        let record = try await host.store.ledger(MessageKeys.courier)
        let living = try await host.store.sessions().filter { $0.isLive && !$0.isGone }
        return Office(record: record, living: Set(living.map(\.node.name.text)))
    }

    func estate() async throws -> Estate {
        let log = MessageLog(host.store)
        let ids = try await host.store.ledger(under: MessageKeys.outbox).map {
            String($0.key.dropFirst(MessageKeys.outbox.count))
        }
        var estate = Estate()
        estate.incidents = try await log.incidents(in: nil)
        estate.messages = try await log.messages(ids, withDocuments: true)
        estate.forgotten = Set(ids).subtracting(estate.messages.map(\.id)).sorted()
        round.begin()
        // A copy of the list that is behind may lack channels and jobs.
        _ = await host.tailer.catchUp()
        return estate
    }

    func news(for look: Look) async throws -> News {
        let post = try await post()
        var events: [RunEventBatch]?
        if let position = look.place.position {
            events = try await host.store.events(after: position, limit: News.batchLimit)
        }
        // What the store has just said may go by an edit that gossip has not brought yet.
        if !post.isEmpty
            || events?.contains(where: { $0.events.contains(where: \.isTrouble) }) != false
        {
            _ = await host.tailer.catchUp()
        }
        var news = News(rules: try await rules.current())
        news.post = post
        if let events {
            round.note(events.flatMap(\.events))
            news.batches = try await facts.batches(of: events, watching: look.watched, news.rules)
        } else {
            let batch = try await bridge(look)
            news.batches = [batch]
            // The first courier has no place, and a new epoch is a person's act.
            news.hasLostEvents = look.place.position?.epoch == batch.place.position?.epoch
        }
        if !news.rules.policies.isEmpty || look.awaitsAcknowledgement {
            news.silences = try await MessageLog(host.store).silences(at: SystemClock.wall)
        }
        if let incidents = look.patrolled {
            // What the events tell must not wait for a patrol that fails.
            do {
                try await InjectedFault.check("patrol")
                let present = Set(host.members.filter(\.isPresent).map(\.name))
                news.failedChecks = try await host.store.failedChecks(
                    present: present,
                    at: SystemClock.wall
                )
                var round = round
                news.sight = try await round.sight(of: incidents, watching: look.watched)
                self.round = round
            } catch { news.patrolError = "\(error)" }
        }
        return news
    }

    private func post() async throws -> Post {
        var inbox = inbox
        let items = try await inbox.next(in: host.store)
        self.inbox = inbox
        let posted = items.filter(\.isPosted).map(\.id)
        let log = MessageLog(host.store)
        var post = Post()
        post.unanswered = try await log.messages(posted.compactMap(MessageKeys.unanswered(in:)))
        post.messages = try await log.messages(posted, withDocuments: true)
        post.withdrawn = Set(items.filter(\.isWithdrawn).map(\.id))
        post.forgotten = Set(posted).subtracting(post.messages.map(\.id))
        return post
    }

    /// Where events were not read in time, how each job stands now has to do.
    ///
    /// The patrol's next round finds the jobs that have begun to fail.
    private func bridge(_ look: Look) async throws -> News.Batch {
        let head = try await host.store.eventHead()
        let now = SystemClock.wall
        round.begin()
        let ends = try await facts.ends(try await facts.lastEnds(of: look.watched))
        return News.Batch(ends.filter(\.isVerdict).map(RunFact.ended), position: head, at: now)
    }
}

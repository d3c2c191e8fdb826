package import Vocabulary

/// Decides which of this node's workers is offered which run; performs no I/O.
///
/// Safety does not depend on this state, which is lost on restart: the run's ``WorkerLease``
/// decides which worker starts it.
package struct OfferMachine: Sendable {
    package enum Action: Equatable, Sendable {
        case respond(poll: Int, offers: [Value])
        /// Release the claimed run for another node, because no worker here has taken it.
        case giveBack(RunID)
    }

    /// The apps whose workers may poll this node; the others are sent to another node.
    package enum Admission: Equatable, Sendable {
        case all
        case only(Set<AppName>)
    }

    private struct Worker {
        var seen: MonotonicInstant
        var handlers: Set<String> = []
        /// The number of entries that are allocated for this worker in ``WorkerTableUsage``.
        var tableUsage = 0
        var poll: (number: Int, slots: WorkerSlots, until: MonotonicInstant)?
        var capacity: Int?
        var runs: [RunID] = []
        var isLeaving = false
    }

    private struct Offer {
        let need: WorkerRequirement
        let document: Value
        var until: MonotonicInstant
        var holder: WorkerID?
        /// The poll whose response last contained this offer.
        var poll: Int?
        /// The workers that let this offer expire.
        var expiredFor: Set<WorkerID> = []
    }

    /// How long a worker has to report `started`, and how long a run waits for a poll.
    private static let offerTimeout = Duration.seconds(5)
    private static let pollWait = Duration.seconds(1)
    /// The limits on the runs listed per worker and on id length; Rota's own ids have 26 bytes.
    private static let listedRuns = 1_000
    private static let idBytes = 32
    /// The payload bytes at which a poll response counts as full.
    ///
    /// A payload appears twice, escaping can grow it sixfold, and the Swift library reads 128 MiB.
    private static let payloadBytes = 2 << 20

    private var workers: [WorkerID: Worker] = [:]
    private var tableUsage = WorkerTableUsage()
    private var offers: [RunID: Offer] = [:]
    /// Runs not currently offered to any worker, oldest first.
    private var waiting: [RunID] = []
    private var actions: [Action] = []
    /// This node and the tenants it serves, or `nil` if it serves all.
    private var host: (node: NodeName, served: ServedTenants)?
    /// The only apps that may poll, and what the others are told; `nil` if all may.
    private var restriction: (apps: Set<AppName>, refusal: Problem)?
    /// Where the workers' jobs may run.
    private var placement = WorkerPlacement()
    private var redirects = WorkerRedirects()
    /// Hosts and processes that get no offers, by tenant.
    package var drained: [String: Set<String>] = [:]

    package init() {}

    // MARK: Events

    /// Restricts `node` to the runs of `tenants`, and ends the open polls of other tenants.
    package mutating func serve(_ tenants: ServedTenants, as node: NodeName) {
        host = (node, tenants)
        for id in workers.keys where !isServed(id) { respond(id, with: []) }
    }

    /// Sets the apps that may poll `node`, and ends the open polls of the others.
    ///
    /// An app is sent away only once the runs that are already claimed for it have been offered.
    package mutating func admit(_ admission: Admission, as node: NodeName) {
        guard case .only(var apps) = admission else { return restriction = nil }
        apps.formUnion(waiting.compactMap { offers[$0]?.need.app })
        restriction = (apps, Problems.workers.nodeTakesNoRuns(node))
        for id in workers.keys where !apps.contains(id.app) { respond(id, with: []) }
    }

    /// Sets where jobs may run, and ends the polls of the workers that this affects.
    package mutating func place(_ jobs: WorkerPlacement, at now: MonotonicInstant) {
        redirects.expire(at: now) { [workers] in workers[$0] != nil }
        let former = exchange(&placement, with: jobs)
        guard jobs != former else { return }
        for (id, worker) in workers {
            let coverage = jobs.coverage(id.app, worker.handlers)
            if coverage != .complete, coverage != former.coverage(id.app, worker.handlers) {
                respond(id, with: [])
            }
        }
    }

    private func coverage(of poll: WorkPoll) -> WorkerPlacement.Coverage {
        placement.coverage(poll.worker.app, poll.slots.handlers)
    }

    /// Returns the refusal of `poll`, if its worker should look for a node that may run its jobs.
    package mutating func redirect(_ poll: WorkPoll, at now: MonotonicInstant) -> Problem? {
        let hasClaimedRun = waiting.contains { run in
            guard let offer = offers[run] else { return false }
            return poll.slots.serves(offer.need)
        }
        guard !isBusyLegacyWorker(poll), !hasClaimedRun,
            redirects.refuses(poll.worker, coverage(of: poll), at: now)
        else { return nil }
        return Problems.workers.jobsExcludeNode()
    }

    /// Registers poll `number`, which replaces the worker's previous poll.
    package mutating func open(_ poll: WorkPoll, as number: Int, at now: MonotonicInstant) {
        respond(poll.worker, with: [])
        guard workers[poll.worker]?.isLeaving != true, refusal(of: poll) == nil else {
            return actions.append(.respond(poll: number, offers: []))
        }
        var worker = workers[poll.worker] ?? Worker(seen: now)
        let needed = WorkerTableUsage.needed(for: poll.slots.handlers)
        tableUsage.allocate(needed - worker.tableUsage, for: poll.worker.app)
        worker.tableUsage = needed
        worker.seen = now
        worker.capacity = poll.capacity
        worker.handlers = poll.slots.handlers
        let longestWait = coverage(of: poll) == .complete ? poll.wait : WorkerRedirects.visitTime
        worker.poll = (number, poll.slots, now + min(poll.wait, longestWait))
        workers[poll.worker] = worker
    }

    package mutating func handleDisconnect(_ number: Int, of worker: WorkerID) {
        if workers[worker]?.poll?.number == number { respond(worker, with: []) }
    }

    /// Requeues the runs offered in poll `number`, whose response was not fully sent.
    ///
    /// The worker does not count as having declined them, since it may return with a new token.
    package mutating func withdrawOffers(inPoll number: Int, at now: MonotonicInstant) {
        requeue(at: now) { $0.poll == number }
    }

    /// Ends the poll of a `worker` that is stopping, and requeues the runs that it has not begun.
    package mutating func handleLeaving(of worker: WorkerID, at now: MonotonicInstant) {
        workers[worker]?.isLeaving = true
        respond(worker, with: [])
        requeue(at: now) { $0.holder == worker }
    }

    private mutating func requeue(at now: MonotonicInstant, where matches: (Offer) -> Bool) {
        let runs = offers.filter { $1.holder != nil && matches($1) }.keys.sorted()
        for run in runs {
            offers[run]?.holder = nil
            offers[run]?.until = now + Self.pollWait
        }
        waiting.insert(contentsOf: runs, at: 0)
    }

    /// Processes a `report` that a worker sent directly to this node.
    package mutating func apply(_ report: WorkReport, at now: MonotonicInstant) {
        if workers[report.worker] == nil {
            guard tableUsage.refusal(of: 1, for: report.worker.app) == nil else { return }
            tableUsage.allocate(1, for: report.worker.app)
            workers[report.worker] = Worker(seen: now, tableUsage: 1)
        }
        workers[report.worker]?.seen = now
        workers[report.worker]?.runs = report.items.filter {
            [.started, .running].contains($0.state) && $0.run.text.utf8.count <= Self.idBytes
        }.prefix(Self.listedRuns).map(\.run)
        if report.isLeaving { handleLeaving(of: report.worker, at: now) }
    }

    /// Queues a claimed run; `document` is the offer that a worker receives.
    package mutating func add(
        _ run: RunID,
        _ need: WorkerRequirement,
        _ document: Value,
        at now: MonotonicInstant
    ) {
        offers[run] = Offer(need: need, document: document, until: now + Self.pollWait)
        waiting.append(run)
    }

    /// Removes the offer of a run that has started or ended; `step` drops it from `waiting`.
    package mutating func remove(_ run: RunID) { offers[run] = nil }

    /// Ends the polls, offers and workers whose time is up.
    package mutating func expire(at now: MonotonicInstant) {
        for (id, worker) in workers {
            if let poll = worker.poll {
                workers[id]?.seen = now
                if poll.until <= now { respond(id, with: []) }
            } else if worker.seen.duration(to: now) >= WorkerLease.reportTimeout {
                workers[id] = nil
                tableUsage.allocate(-worker.tableUsage, for: id.app)
            }
        }
        // An expired offer is queued again; a run that waited in vain for a poll is given back.
        for (run, var offer) in offers.filter({ $1.until <= now }).sorted(by: { $0.key < $1.key }) {
            guard let holder = offer.holder.take() else {
                offers[run] = nil
                actions.append(.giveBack(run))
                continue
            }
            offer.expiredFor.insert(holder)
            offer.until = now + Self.pollWait
            offers[run] = offer
            waiting.append(run)
        }
    }

    /// Offers each waiting run to the eligible worker with most free slots; returns the actions.
    ///
    /// - Complexity: O(waiting runs × open polls).
    package mutating func step(at now: MonotonicInstant) -> [Action] {
        var polls = waiting.isEmpty ? [] : openPolls.map { (id: $0, slots: $1, given: [Value]()) }
        var bytesLeft = polls.map { _ in Self.payloadBytes }
        func free(_ index: Int) -> Int { polls[index].slots.free - polls[index].given.count }
        // Runs that need a newer build choose first, since the others can go to any worker.
        let queue = exchange(&waiting, with: []).sorted {
            (offers[$0]?.need.build ?? 0) > (offers[$1]?.need.build ?? 0)
        }
        for run in queue {
            guard let offer = offers[run] else { continue }
            let eligible = polls.indices.filter {
                free($0) > 0 && bytesLeft[$0] > 0 && polls[$0].slots.serves(offer.need)
                    && !offer.expiredFor.contains(polls[$0].id)
            }
            guard let best = eligible.max(by: { free($0) < free($1) }) else {
                waiting.append(run)
                continue
            }
            polls[best].given.append(offer.document)
            bytesLeft[best] -= offer.document["payload_text"]?.string?.utf8.count ?? 0
            offers[run]?.holder = polls[best].id
            offers[run]?.poll = workers[polls[best].id]?.poll?.number
            offers[run]?.until = now + Self.offerTimeout
        }
        for poll in polls where !poll.given.isEmpty { respond(poll.id, with: poll.given) }
        return exchange(&actions, with: [])
    }

    /// Ends the worker's open poll, if it has one, with `offers` as the response.
    private mutating func respond(_ worker: WorkerID, with offers: [Value]) {
        if let poll = workers[worker]?.poll.take() {
            actions.append(.respond(poll: poll.number, offers: offers))
        }
    }

    // MARK: Status

    package var isIdle: Bool { workers.isEmpty && offers.isEmpty }

    /// The reason, if any, that the worker must send `poll` to another node.
    package func refusal(of poll: WorkPoll) -> Problem? {
        if let refusal = refusal(ofTenant: poll.worker.app.tenant) { return refusal }
        if let restriction, !isBusyLegacyWorker(poll), !restriction.apps.contains(poll.worker.app) {
            return restriction.refusal
        }
        let needed = WorkerTableUsage.needed(for: poll.slots.handlers)
        let allocated = workers[poll.worker]?.tableUsage ?? 0
        return tableUsage.refusal(of: needed - allocated, for: poll.worker.app)
    }

    /// Whether `poll` is from a busy worker of 0.2.0; a refusal would divert its reports as well.
    private func isBusyLegacyWorker(_ poll: WorkPoll) -> Bool {
        poll.capacity == nil && workers[poll.worker]?.runs.isEmpty == false
    }

    /// The reason, if any, to reject `report`; one with runs or from a leaving worker is accepted.
    package func refusal(of report: WorkReport) -> Problem? {
        guard report.items.isEmpty, !report.isLeaving else { return nil }
        if let refusal = refusal(ofTenant: report.worker.app.tenant) { return refusal }
        guard workers[report.worker] == nil else { return nil }
        return tableUsage.refusal(of: 1, for: report.worker.app)
    }

    /// Sends the worker of an unserved tenant to the next node; a 403 or 404 would make it exit.
    private func refusal(ofTenant tenant: String) -> Problem? {
        guard let host, !host.served.contains(tenant) else { return nil }
        return Problems.workers.tenantNotServed(host.node, tenant)
    }

    private func isServed(_ worker: WorkerID) -> Bool {
        host?.served.contains(worker.app.tenant) ?? true
    }

    /// The open polls of undrained workers, longest waiting first.
    private var openPolls: [(WorkerID, WorkerSlots)] {
        workers.compactMap { id, worker in worker.poll.map { (id: id, poll: $0) } }
            .filter { !isDrained($0.id) }
            .sorted { $0.poll.number < $1.poll.number }
            .map { ($0.id, $0.poll.slots) }
    }

    /// The slots of the open polls, followed by those of the other workers that take runs.
    package var slots: [WorkerSlots] {
        var all = openPolls.map { id, slots in
            modified(slots) { $0.capacity = workers[id]?.capacity }
        }
        let busy = workers.filter { $1.poll == nil && $1.capacity != nil && !$1.isLeaving }
        for (id, worker) in busy.filter({ !isDrained($0.key) }) {
            var full = WorkerSlots(app: id.app, build: id.build, handlers: worker.handlers, free: 0)
            full.capacity = worker.capacity
            full.isPolling = false
            all.append(full)
        }
        return all
    }

    /// The highest build number of each app that accepts runs on this node.
    package var builds: [AppName: Int] {
        Dictionary(
            workers.filter { !$1.isLeaving && !isDrained($0) }.keys.map { ($0.app, $0.build) },
            uniquingKeysWith: max
        )
    }

    package func isTooLate(_ worker: WorkerID, for run: RunID) -> Bool {
        offers[run]?.expiredFor.contains(worker) == true
    }

    /// Whether `worker` may finish its current runs but receives no new ones.
    private func isDrained(_ worker: WorkerID) -> Bool {
        !isServed(worker) || worker.isAmong(drained[worker.app.tenant] ?? [])
    }

    /// The workers of `tenant`, as the API lists them.
    ///
    /// With `app`, these are all known workers of that app, including those that have left.
    package func view(
        of tenant: String,
        app: String? = nil,
        at now: MonotonicInstant,
        _ wall: Instant
    ) -> [Value] {
        let listed = workers.filter { id, worker in
            guard id.app.tenant == tenant else { return false }
            if let app { return id.app.name == app }
            return !worker.runs.isEmpty || (!worker.isLeaving && isServed(id))
        }
        return listed.map { id, worker in
            let silence = worker.seen.duration(to: now)
            let state = state(of: id, worker, silentFor: silence)
            let view: Value = [
                "kind": "worker", "app": .string(id.app.name), "name": .string(id.name),
                "build": .of(id.build), "state": .string(state),
                "handlers": .of(worker.handlers.sorted()), "runs": .of(worker.runs.map(\.text)),
                "seen": .of(wall - silence),
            ]
            return worker.capacity.map { view.with(["slots": .of($0)]) } ?? view
        }
    }

    private func state(of id: WorkerID, _ worker: Worker, silentFor silence: Duration) -> String {
        if worker.isLeaving { return "leaving" }
        if silence > Self.offerTimeout { return "silent" }
        if isDrained(id) { return "draining" }
        return worker.runs.isEmpty ? "idle" : "working"
    }
}

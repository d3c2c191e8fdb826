import CronEval
import LockLease
import Manifests
import Testing
import Vocabulary

/// A fixture whose jobs are given as specs, and are called by their names.
struct FlowFixture {
    let fixture: StoreFixture
    var session: SessionID
    private(set) var jobs: [String: ObjectRecord] = [:]
    /// What a node would add to each claim from its own knowledge, such as the living nodes.
    var claimContext = ClaimContext()

    init(_ backEnd: BackEnd, _ specs: [String: Value]) async throws {
        try await self.init(on: StoreFixture(backEnd), specs)
    }

    init(on fixture: StoreFixture, _ specs: [String: Value]) async throws {
        self.fixture = fixture
        session = try await fixture.session("n1")
        try await put(specs)
    }

    /// Commits the jobs as one graph.
    ///
    /// A spec without a task gets the command `true`.
    mutating func put(_ specs: [String: Value], paused: String? = nil) async throws {
        var members: [String: JobGraph.Member] = [:]
        for (name, value) in specs {
            let spec = try JobDocument.decodeSpec(
                value["pod"] != nil ? value : value.with(["shell": value["shell"] ?? "true"]),
                zones: ZoneCatalog(release: "") { _ in nil }
            )
            members[name] = (
                UID("uid-\(name)"),
                Job(spec: spec, pause: name == paused ? Pause(reason: "", since: .epoch) : nil)
            )
        }
        let edits = try JobGraph(members).members.map {
            ObjectEdit(
                key: StoreFixture.key($0),
                expecting: .any,
                uid: $1.uid,
                change: .put(body: [], policy: ClaimPolicy($1.job))
            )
        }
        for record in try await fixture.other.commit(edits, id: fixture.request(), author: "ann")
            .records
        { jobs[record.key.name] = record }
    }

    func claim(_ items: [ClaimItem]) async throws -> [Grant] {
        var items = items
        for index in items.indices { items[index].snapshot = claimContext }
        return try await fixture.store.claimWithInputs(session, id: fixture.request(), items: items)
            .flatMap(\.grants)
    }

    /// Claims the instant of a job that is due at this minute.
    @discardableResult
    func claimScheduled(_ name: String, minute: Int64 = 1) async throws -> [Grant] {
        fixture.advance(to: minute * 60)
        return try await claim([
            fixture.item(#require(jobs[name]), from: minute * 60 - 60, runs: [minute * 60])
        ])
    }

    /// Claims all pending starts that are due, or those of one job.
    @discardableResult
    func claimDue(_ name: String? = nil) async throws -> [Grant] {
        let due = try await fixture.store.dueStarts(perJob: 1_000).filter {
            name == nil || $0.name.name == name
        }
        return try await claim(due.map { fixture.item(try #require(jobs[$0.name.name]), $0) })
    }

    func end(
        _ grants: some Collection<Grant>,
        as state: RunState = .succeeded,
        _ results: [String: String] = [:],
        dropping dropped: [String: ResultLoss] = [:]
    ) async throws {
        #expect(!grants.isEmpty)
        let completions = grants.map { grant in
            var completion = Completion(
                run: grant.run,
                fence: grant.fence,
                state: state,
                exit: nil,
                ending: .unexplained,
                retryDelay: .zero
            )
            completion.results = results
            completion.dropped = dropped
            return completion
        }
        // The ends are reported twice, through both processes, as after a lost response.
        for store in [fixture.store, fixture.other] {
            _ = try await store.finish(session, completions: completions)
        }
    }

    /// Ends runs as succeeded, once and by `store` alone.
    func end(_ grants: [Grant], by store: any LeaseStore, in lane: CommitLane = .plain) async throws
    {
        let completions = grants.map { grant in
            var completion = Completion(
                run: grant.run,
                fence: grant.fence,
                state: .succeeded,
                exit: nil,
                ending: .unexplained,
                retryDelay: .zero
            )
            completion.lane = lane
            return completion
        }
        let outcomes = try await store.finish(session, completions: completions)
        #expect(outcomes == grants.map { _ in .recorded(retry: nil) })
    }

    /// The jobs of the pending starts that are due.
    func dueJobs() async throws -> [String] {
        try await fixture.dueStarts().map(\.name.name).sorted()
    }

    func skips(_ name: String) async throws -> [SkipReason] {
        try await fixture.skips(#require(jobs[name])).map(\.reason)
    }

    /// The records of a job, newest first.
    func runs(_ name: String) async throws -> [RunRecord] {
        var filter = RunFilter()
        filter.job = UID("uid-\(name)")
        return try await fixture.other.runs(filter)
    }

    /// Returns the grant's job and its scheduled time in seconds after the start, as in `b 60`.
    func label(_ grant: Grant) -> String {
        let seconds = StoreFixture.at(0).duration(to: grant.key.scheduledTime).milliseconds / 1_000
        return "\(grant.key.job.text.dropFirst("uid-".count)) \(seconds)"
    }

    /// Adds instants to the one backfill that a job has.
    func backfill(_ name: String, _ seconds: [Int64], isParallel: Bool = false) async throws {
        var order = BackfillOrder(
            job: StoreFixture.key(name),
            scheduledTimes: seconds.map(StoreFixture.at)
        )
        order.isParallel = isParallel
        order.id = "of-\(name)"
        _ = try await fixture.store.backfill(order, id: fixture.request(), author: "ann")
    }

    /// Orders another attempt for the job's scheduled time at minute 1.
    func rerun(
        _ name: String,
        _ scope: FlowOrder.Rerun.Scope = .failure
    ) async throws -> FlowOutcome {
        let order = FlowOrder.Rerun(UID("uid-\(name)"), StoreFixture.at(60), scope, by: "ann")
        return try await fixture.other.applyFlowOrder(.rerun(order), posting: [])
    }

    /// Records `state` as the outcome of the job's time at minute 1, without running the job.
    func mark(
        _ name: String,
        as state: RunState = .succeeded,
        _ results: [String: String] = [:]
    ) async throws -> FlowOutcome {
        let id = RunID(fixture.uniqueName("M"))
        var order = FlowOrder.Mark(
            UID("uid-\(name)"),
            StoreFixture.at(60),
            as: state,
            id,
            by: "ann"
        )
        order.results = results
        return try await fixture.other.applyFlowOrder(.mark(order), posting: [])
    }

    /// Applies an order to the chain of the job `a` at the first minute; returns the jobs that it
    /// changed.
    func jobsChanged(by order: (UID, Instant, String) -> FlowOrder) async throws -> [String] {
        try await fixture.other.applyFlowOrder(
            order(UID("uid-a"), StoreFixture.at(60), "ann"),
            posting: []
        )
        .jobs
    }
}

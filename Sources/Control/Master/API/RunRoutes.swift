// Runs: list, show, kill, retry.

internal import Membership
internal import Documents
internal import Gossip
internal import HTTPService
internal import LockLease
internal import LogSink
internal import MemberAPI
internal import Operations
internal import Vocabulary

/// The routes under `/v1/runs`, but for logs.
struct RunRoutes: Sendable {
    private static let filters: [Parameter] = [
        .tenants, "limit", "cursor", .words("state"), "node", "instant", "from", "to",
    ]

    /// How many runs beyond what a job keeps may be there: old failures, and what upkeep has not
    /// seen.
    private static let surplus = 100

    let master: MasterParts

    var routes: [Route] {
        [
            Route(
                "GET",
                "/v1/runs",
                .role(.reader),
                .does("Lists runs, newest first", .page(.run)),
                takes: Self.filters + ["job"]
            ) {
                call async throws(Problem) in
                try await list(call, job: call.request.parameter("job"))
            },
            Route(
                "GET",
                "/v1/jobs/{name}/runs",
                .role(.reader),
                .does("Lists a job's runs", .page(.run, ["trimmed_by?": .text])),
                takes: Self.filters
            ) {
                call async throws(Problem) in
                try await list(call, job: call.capture("name"))
            },
            Route("GET", "/v1/runs/{id}", .role(.reader), .does("Shows a run", .run), show),
            Route(
                "POST",
                "/v1/runs/{id}:kill",
                .to(.killRun),
                .does("Ends a run", .run),
                body: ["grace"],
                kill
            ),
            Route(
                "POST",
                "/v1/runs/{id}:retry",
                .to(.retryRun),
                .does("Starts a run's job again", .start, statuses: [201]),
                takes: ["wait"],
                retry
            ),
        ]
    }

    // MARK: Reading

    private func list(_ call: Call, job: String?) async throws(Problem) -> HTTPResponse {
        var filter = try RunQuestion(call).filter
        var record: ObjectRecord?
        if let job {
            record = try await known(ObjectKey(tenant: call.tenant, kind: .job, name: job))
            filter.job = record?.uid
        }
        let limit = try call.pageLimit(default: 50)
        filter.limit = limit + 1
        let runs = try await master.runs(filter)
        let shown = Array(runs.prefix(limit))
        let live = shown.contains { $0.state.isOpen } ? try await master.liveSessions() : []
        let next = runs.count > limit ? shown.last?.id.text : nil
        let page = ListSlice(shown, next: next, cursor: \.id.text)
            .page(of: shown.map { RunView.value(of: $0, isLost: Self.isLost($0, live)) })
        // Who sees the end of a list is to know whether it is the beginning of the story.
        guard page.next == nil, let record, let setting = try await trimming(record) else {
            return .page(page)
        }
        return .page(page, ["trimmed_by": .string(setting)])
    }

    /// The job called `key`, or what is left of a deleted one: its runs are kept for longer.
    private func known(_ key: ObjectKey) async throws(Problem) -> ObjectRecord {
        let record = try await master.operations.tenancy.objectOrTombstone(key)
        guard let record else { return try await master.editor.record(key) }
        return record
    }

    /// The setting by which older runs of the job are gone, as in `keep.runs=100`; `nil`: none are.
    private func trimming(_ record: ObjectRecord) async throws(Problem) -> String? {
        guard !record.isDeleted, let keep = (try? Editor.decode(record))?.spec.keep else {
            return nil
        }
        var filter = RunFilter()
        filter.job = record.uid
        filter.limit = keep.runs + Self.surplus
        let runs = try await master.runs(filter)
        guard runs.count >= keep.runs, let newest = runs.first, let oldest = runs.last else {
            return nil
        }
        // Each run of a job has the next fence, so that a gap is a run that is gone.
        let span = newest.fence.rawValue - oldest.fence.rawValue + 1
        return oldest.fence.rawValue > 1 || span > runs.count ? "keep.runs=\(keep.runs)" : nil
    }

    private static func isLost(_ run: RunRecord, _ live: Set<SessionID>) -> Bool {
        run.state == .lost || (run.state.isOpen && !live.contains(run.session))
    }

    /// The run, with what it has said of itself if whoever holds its log answers soon.
    private func show(_ call: Call) async throws(Problem) -> HTTPResponse {
        let run = try await master.logs.run(of: call)
        async let facts = master.logs.facts(of: run)
        let view = try await view(of: run)
        return .json(Value.object(await facts ?? [:]).with(view.object ?? [:]))
    }

    /// One run by itself, with whether its end is in doubt: to tell that may take a call.
    private func view(of run: RunRecord) async throws(Problem) -> Value {
        let isLost = Self.isLost(run, run.state.isOpen ? try await master.liveSessions() : [])
        let doubt = try await master.logs.unconfirmedEnd(of: run, isLost: isLost)
        return RunView.value(of: run, isLost: isLost).with(["unconfirmed": doubt])
    }

    // MARK: Kill and retry

    private func kill(_ call: Call) async throws(Problem) -> HTTPResponse {
        let grace = try call.duration("grace")
        let id = RunID(call.capture("id").uppercased())
        let run = try await master.operations.kill(id, grace: grace, as: master.caller(call))
        return .json(try await view(of: run))
    }

    /// Starts the job of a closed run again, by hand.
    private func retry(_ call: Call) async throws(Problem) -> HTTPResponse {
        let id = RunID(call.capture("id").uppercased())
        return try await master.start(call) { () async throws(Problem) in
            try await master.operations.retry(id, as: master.caller(call), try call.requestID())
        }
    }
}

/// Which runs a list is to show.
struct RunQuestion: Sendable {
    private(set) var filter = RunFilter()

    init(_ call: Call) throws(Problem) {
        filter.tenant = call.listedTenant
        filter.states = try Self.states(call.words("state"))
        filter.node = call.request.parameter("node").map(NodeName.init)
        (filter.from, filter.through) = (try call.instant("from"), try call.instant("to"))
        if let instant = try call.instant("instant") {
            guard filter.from == nil, filter.through == nil else {
                throw Problem(.badRequest, "instant is one, from and to are a stretch; say either.")
            }
            (filter.from, filter.through) = (instant, instant)
        }
        if let from = filter.from, let to = filter.through, to < from {
            throw Problem(.badRequest, "to is \(to), which is before from, \(from).")
        }
        if let cursor = call.cursor {
            guard cursor.utf8.count == 26, cursor.utf8.allSatisfy({ $0 > 0x2F && $0 < 0x5B }) else {
                throw Problem(
                    .badRequest,
                    "cursor=\(String(cursor.prefix(40)).plain) is none; take next of the last page."
                )
            }
            filter.before = RunID(cursor)
        }
    }

    /// Reads `failed` and `timed-out`; `running` is every open run.
    private static func states(_ words: [String]) throws(Problem) -> Set<RunState> {
        var states: Set<RunState> = []
        for word in words {
            guard let state = word == RunState.runningWord ? .open : RunState(rawValue: word) else {
                let known =
                    [RunState.runningWord] + RunState.allCases.filter { !$0.isOpen }.map(\.rawValue)
                throw Problem(
                    .badRequest,
                    "There is no state \(word).",
                    hint: "One of \(known.joined(separator: ", "))"
                )
            }
            states.insert(state)
        }
        return states
    }
}

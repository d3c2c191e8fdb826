// Jobs as they are: list, show, and when they are next due.

internal import API
internal import JobIndex
internal import JobList
internal import CronEval
internal import Documents
internal import HTTPService
internal import LockLease
internal import Manifests
internal import MemberAPI
internal import Operations
internal import Vocabulary

/// The routes under `/v1/jobs` that change nothing.
struct JobRoutes: Sendable {
    let master: MasterParts

    var routes: [Route] {
        [
            Route(
                "GET",
                "/v1/jobs",
                .role(.reader),
                .does(
                    "Lists or watches jobs",
                    .page(.jobFields, ["rev": .text, "total?": .integer]),
                    media: RouteDescription.feed
                ),
                takes: [
                    .tenants, "limit", "cursor", "q", .toggle("watch"), "since", "mode", "filter",
                    "sort", .words("fields"), .toggle("count"), "runs", "language",
                ],
                list
            ),
            Route(
                "GET",
                "/v1/jobs/{name}",
                .role(.reader),
                .does("Shows a job", .job, statuses: [200, 304], media: ["application/yaml"]),
                takes: ["runs", "language"],
                show
            ),
            Route(
                "GET",
                "/v1/jobs/{name}/next",
                .role(.reader),
                .does("Tells when a job is due", ["items": .list(.instant), "words": .text]),
                takes: ["n", "from", "to"],
                next
            ),
        ]
    }

    // MARK: Lists

    private func list(_ call: Call) async throws(Problem) -> HTTPResponse {
        if call.toggle("watch") {
            for name in ["filter", "sort", "fields", "count", "runs", "language"]
            where call.request.parameter(name) != nil {
                throw Problem(.badRequest, "A watch takes no \(name); leave one of the two out.")
            }
            return try await FeedAnswer.make(for: call, feed: master.feed, kinds: [.job])
        }
        try await ReadYourWrites.wait(for: call, feed: master.feed)
        return try await JobListing(master: master, call: call).answer()
    }

    // MARK: One job

    private func show(_ call: Call) async throws(Problem) -> HTTPResponse {
        let key = ObjectKey(tenant: call.tenant, kind: .job, name: call.capture("name"))
        let record = try await master.editor.record(key)
        guard !(try Conditions(call.request)).isKnown(record) else { return .unchanged(record) }
        let view = try await view(
            record,
            for: call.principal,
            runCount: try call.number("runs", default: 0, in: 0...50),
            in: try call.language()
        )
        return .json(view, headers: record.tags)
    }

    func view(
        _ record: ObjectRecord,
        for viewer: Principal,
        runCount: Int = 0,
        in language: Language = .english
    ) async throws(Problem) -> Value {
        await view(
            record,
            try await master.recentRuns(of: [record], count: runCount),
            for: viewer,
            runCount: runCount,
            in: language,
            at: master.clock.now
        )
    }

    /// A job with its status; of one that cannot be read, what is stored, and why not.
    func view(
        _ record: ObjectRecord,
        _ recent: RecentRuns,
        for viewer: Principal,
        runCount: Int,
        in language: Language,
        at now: Instant
    ) async -> Value {
        let runs = recent.runs[record.uid] ?? []
        let views = runs.prefix(max(1, runCount)).map {
            RunView($0, isLost: recent.lost.contains($0.id)).value
        }
        var status: [String: Value] = [
            "open_runs": .of(runs.count(where: \.state.isOpen)), "last": views.first ?? .null,
        ]
        if let last = runs.first, last.cause.isPart,
            let failed = try? await master.store.speaking(for: last), failed != last
        {
            status["last"] = RunView(failed).value
        }
        if runCount > 0 {
            let brief = ["id", "state", "claimed", "duration_ms"]
            status["runs"] = .array(
                views.map { .object(($0.object ?? [:]).filter { brief.contains($0.key) }) }
            )
        }
        let view: Value
        do throws(DocumentFaults) {
            let job = try JobDocument.decodeBody(record.body)
            let (schedule, pause) = (await master.schedule(of: record, job), job.pause(at: now))
            status["paused"] = Views.pause(pause)
            if !job.links.followers.isEmpty {
                status["followers"] = .of(job.links.followers.keys.sorted())
            }
            status["next"] = .of(pause == nil ? schedule?.next(after: now) : nil)
            status["words"] = .string(Views.words(of: job, schedule, in: language))
            if case let warnings = job.spec.warnings(ofJob: record.uid), !warnings.isEmpty {
                status["warnings"] = .of(warnings)
            }
            view = Views.job(record, job, status: .object(status))
        } catch {
            var members = ObjectDocument.value(of: record).object ?? [:]
            status["paused"] = members.removeValue(forKey: "pause") ?? .null
            status["next"] = .null
            status["words"] = .string("cannot be read: \(error.faults.first?.detail ?? "")")
            view = Value.object(members).with([
                "unreadable": .string(error.description), "status": .object(status),
            ])
        }
        return viewer.seesPingUUIDs(in: record.key.tenant) ? view : PingUUID.hidden(in: view)
    }

    private func next(_ call: Call) async throws(Problem) -> HTTPResponse {
        let (record, job) = try await master.editor.job(call.capture("name"), tenant: call.tenant)
        let count = try call.number("n", default: 10, in: 1...1_000)
        let now = master.clock.now
        let pause = Views.pause(job.pause(at: now))
        // The first instant itself counts, as it does for people.
        let from = try call.instant("from")?.advanced(by: .milliseconds(-1))
        let to = try call.instant("to")
        guard let schedule = await master.schedule(of: record, job) else {
            let words = Views.words(of: job, nil)
            return .json(["items": [], "words": .string(words), "paused": pause])
        }
        let due = schedule.upcoming(count, after: from ?? now).filter { instant in
            to.map { instant <= $0 } ?? true
        }
        return .json([
            "items": .array(due.map { .string($0.description) }),
            "words": .string(Views.words(of: job, schedule)),
            "time_zone": .string(schedule.zoneName),
            "paused": pause,
        ])
    }
}

extension Schedule {
    /// The next `count` instants after `instant`, fewer if there are no more.
    func upcoming(_ count: Int, after instant: Instant) -> [Instant] {
        var instants: [Instant] = []
        var last = instant
        while instants.count < count, let next = next(after: last) {
            instants.append(next)
            last = next
        }
        return instants
    }
}

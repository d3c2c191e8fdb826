// Jobs, changed: add, replace, patch, delete, and a start by hand.

internal import LockLease
internal import Platform
internal import Manifests
internal import HTTPService
internal import MemberAPI
internal import Operations
internal import Vocabulary

/// The routes under `/v1/jobs` that change something.
struct JobChangeRoutes: Sendable {
    private static let body = BodyRule(
        ["kind", "name", "spec", "tenant", "version"] + ObjectDocument.readOnlyFields
    )
    private static let noEnvironment =
        "a run has the environment of its job; write it there, or start a job of its own"

    let master: MasterParts

    var routes: [Route] {
        [
            Route(
                "POST",
                "/v1/jobs",
                .to(.editJob),
                .does("Adds a job", .job, statuses: [200, 201]),
                takes: [.trial],
                body: Self.body,
                add
            ),
            Route(
                "PUT",
                "/v1/jobs/{name}",
                .to(.editJob),
                .does("Replaces or adds a job", .job, statuses: [200, 201]),
                takes: [.trial],
                body: Self.body,
                replace
            ),
            Route(
                "PATCH",
                "/v1/jobs/{name}",
                .to(.editJob),
                .does("Changes some fields of a job", .job),
                takes: [.trial],
                body: ["spec"],
                patch
            ),
            Route(
                "DELETE",
                "/v1/jobs/{name}",
                .to(.editJob),
                .does("Deletes a job", .deleted),
                takes: [.trial],
                remove
            ),
            Route(
                "POST",
                "/v1/jobs/{name}/runs",
                .to(.startJob),
                .does("Starts a job now", .start, statuses: [201]),
                takes: ["wait"],
                body: .only(["parameters"], not: ["environment": Self.noEnvironment]),
                start
            ),
            Route(
                "POST",
                "/v1/runs",
                .to(.editJob),
                .does("Runs a spec once, and keeps no job", .start, statuses: [201]),
                body: ["spec"],
                runUnsaved
            ),
        ]
    }

    private func add(_ call: Call) async throws(Problem) -> HTTPResponse {
        let document = try call.manifest()
        guard let name = document["name"]?.string else {
            throw Problem(
                .fieldInvalid,
                "The body has no name.",
                faults: [.init(pointer: "#/name", detail: "write {\"name\": …, \"spec\": {…}}")]
            )
        }
        try call.checkTenant(of: document)
        let job = try await master.operations.addJob(
            name,
            document["spec"] ?? [:],
            as: master.caller(call),
            try call.intent()
        )
        return try await answer(job, call)
    }

    private func replace(_ call: Call) async throws(Problem) -> HTTPResponse {
        let basis = try call.basis()
        let (document, name) = (try call.manifest(), call.capture("name"))
        try call.checkTenant(of: document)
        let job: WrittenObject
        do throws(Problem) {
            job = try await master.operations.replaceJob(
                name,
                with: document["spec"] ?? [:],
                expecting: basis,
                as: master.caller(call),
                try call.intent()
            )
        } catch {
            let key = ObjectKey(tenant: call.tenant, kind: .job, name: name)
            throw error.naming(headersFor: key)
        }
        return try await answer(job, call)
    }

    private func answer(_ job: WrittenObject, _ call: Call) async throws(Problem) -> HTTPResponse {
        try await JobRoutes(master: master)
            .changed(job.record, call, status: job.isNew ? 201 : 200)
    }

    private func patch(_ call: Call) async throws(Problem) -> HTTPResponse {
        let conditions = try Conditions(call.request).demanded()
        let record = try await master.operations.patchJob(
            call.capture("name"),
            with: try call.manifest()["spec"] ?? [:],
            expecting: conditions.expectation,
            as: master.caller(call),
            try call.intent()
        )
        return try await JobRoutes(master: master).changed(record, call)
    }

    private func remove(_ call: Call) async throws(Problem) -> HTTPResponse {
        let conditions = try Conditions(call.request).demanded()
        let record = try await master.operations.removeJob(
            call.capture("name"),
            expecting: conditions.expectation,
            as: master.caller(call),
            try call.intent()
        )
        return .deleted(record, call)
    }

    /// A job that is never due carries the run, until a node has claimed it or none will.
    private func runUnsaved(_ call: Call) async throws(Problem) -> HTTPResponse {
        let (operations, caller) = (master.operations, master.caller(call))
        let request = try call.requestID()
        let name = "unsaved/\(request.text.prefix(8))"
        var spec = try call.manifest()["spec"]?.object ?? [:]
        for field in ["schedule", "calendar", "jitter", "dst", "after", "within", "shards"] {
            spec[field] = nil
        }
        spec["retries"] = 0
        _ = try await operations.addJob(name, .object(spec), as: caller)
        let answer: Result<HTTPResponse, Problem>
        do throws(Problem) {
            answer = .success(
                try await master.start(call, waiting: "5s") { () async throws(Problem) in
                    try await operations.start(name, expecting: .anything, as: caller, request)
                }
            )
        } catch { answer = .failure(error) }
        _ = try await operations.removeJob(name, expecting: .anything, as: caller)
        return try answer.get()
    }

    private func start(_ call: Call) async throws(Problem) -> HTTPResponse {
        try await master.start(call) { () async throws(Problem) in
            try await master.operations.start(
                call.capture("name"),
                parameters: try call.document()["parameters"],
                expecting: try Conditions(call.request).expectation,
                as: master.caller(call),
                try call.requestID()
            )
        }
    }
}

extension MasterParts {
    /// Answers what `start` makes wait for a node; with `wait`, once a node has claimed it.
    func start(
        _ call: Call,
        waiting standard: String = "0s",
        _ start: () async throws(Problem) -> Trigger
    ) async throws(Problem) -> HTTPResponse {
        let text = call.request.parameter("wait") ?? standard
        guard let wait = DurationText.parse(text), wait <= .seconds(60) else {
            throw Problem(.badRequest, "wait is \(text.quoted); write a duration of up to 60s.")
        }
        let trigger = try await start()
        let deadline = SystemClock.monotonic.advanced(by: wait)
        var filter = RunFilter()
        (filter.job, filter.from, filter.through) = (
            trigger.key.job, trigger.key.instant, trigger.key.instant
        )
        var (run, pause) = (RunID?.none, Duration.milliseconds(10))
        while run == nil, SystemClock.monotonic < deadline,
            (try? await Task.sleep(for: pause)) != nil
        {
            // The start is made, whatever becomes of this question.
            run = try? await runs(filter).last { $0.key.attempt >= trigger.key.attempt }?.id
            pause = min(pause * 2, .milliseconds(250))
        }
        return .json(
            [
                "trigger": .integer(trigger.id.rawValue), "job": .string(trigger.name.name),
                "instant": .of(trigger.key.instant), "run": .of(run?.text),
                "attempt": .of(trigger.key.attempt),
            ],
            status: 201
        )
    }
}

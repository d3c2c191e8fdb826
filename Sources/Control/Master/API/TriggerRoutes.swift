// Starts that wait: for a run to end, for their time, or for a node.

internal import HTTPService
internal import LockLease
internal import MemberAPI
internal import Operations
internal import Vocabulary

/// `GET /v1/triggers`, and `DELETE` of one of them or of all that a job has.
struct TriggerRoutes: Sendable {
    let master: MasterParts

    var routes: [Route] {
        [
            Route(
                "GET",
                "/v1/triggers",
                .role(.reader),
                .does("Lists starts that wait", .page(.trigger, ["more": .flag])),
                takes: [.tenants, "job", "limit"],
                list
            ),
            Route(
                "DELETE",
                "/v1/jobs/{name}/triggers",
                .to(.cancelStarts),
                .does(
                    "Cancels a job's waiting starts; with a limit, one batch of them",
                    ["items": .list(.trigger), "left": .number(0...(1 << 53))]
                ),
                takes: ["limit"],
                cancelOfJob
            ),
            Route(
                "DELETE",
                "/v1/triggers/{id}",
                .to(.cancelStarts),
                .does("Cancels a waiting start", ["items": .list(.trigger)])
            ) { call async throws(Problem) in
                let cancelled = try await master.operations.cancelStart(
                    call.capture("id"),
                    as: master.caller(call)
                )
                return .json(["items": views(of: cancelled)])
            },
        ]
    }

    /// Those of a job by their instants, those of a tenant by when they may start.
    private func list(_ call: Call) async throws(Problem) -> HTTPResponse {
        let limit = try call.number("limit", default: 100, in: 1...1_000)
        let found: [Trigger]
        if let name = call.request.parameter("job") {
            let key = ObjectKey(tenant: call.tenant, kind: .job, name: name)
            found = try await waiting(of: try await master.editor.record(key).uid)
        } else {
            let tenant = call.listedTenant
            found = try await master.ask { store async throws(StoreError) in
                try await store.waitingTriggers(in: tenant, limit: limit + 1)
            }
        }
        let due = try await master.ask { store async throws(StoreError) in
            Set(try await store.dueTriggers(limit: .max).map(\.id))
        }
        let now = master.clock.now
        var page = ListPage<Value>(limit: limit)
        for trigger in found {
            let view = Views.trigger(trigger, isDue: due.contains(trigger.id), at: now)
            guard page.add(view, cursor: "") else { break }
        }
        // The stores read starts from the first on only, so there is no cursor.
        page.next = nil
        return .page(page, ["more": .bool(page.items.count < found.count)])
    }

    private func cancelOfJob(_ call: Call) async throws(Problem) -> HTTPResponse {
        let name = call.capture("name")
        let expectation = try Conditions(call.request).expectation
        guard call.request.parameter("limit") != nil else {
            let all = try await master.operations.cancelStarts(
                of: name,
                expecting: expectation,
                as: master.caller(call)
            )
            return .json(["items": views(of: all), "left": 0])
        }
        let batch = try await master.operations.cancelStarts(
            of: name,
            limit: try call.number("limit", default: 1_000, in: 1...1_000),
            expecting: expectation,
            as: master.caller(call)
        )
        return .json(["items": views(of: batch.cancelled), "left": .of(batch.left)])
    }

    private func views(of triggers: [Trigger]) -> Value {
        let now = master.clock.now
        return .array(triggers.map { Views.trigger($0, isDue: true, at: now) })
    }

    private func waiting(of job: UID) async throws(Problem) -> [Trigger] {
        try await master.ask { store async throws(StoreError) in
            try await store.waitingTriggers(of: job)
        }
    }
}

// Jobs, changed: add, replace, patch, delete.

internal import LockLease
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
}

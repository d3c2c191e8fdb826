// Routes that add, replace, patch and delete jobs.

internal import API
internal import LockLease
internal import Manifests
internal import HTTPService
internal import MemberAPI
internal import Operations
internal import Vocabulary

/// The routes under `/v1/jobs` that change something.
struct JobChangeRoutes: Sendable {
    let master: MasterContext

    var routes: [Route] {
        [
            Route(Endpoints.addJob, .to(.editJob), replying: add),
            Route(Endpoints.replaceJob, .to(.editJob), replying: replace),
            Route(Endpoints.patchJob, .to(.editJob), replying: patch),
            Route(Endpoints.deleteJob, .to(.editJob), replying: remove),
        ]
    }

    private func add(
        _ request: APIRequest<Nothing, TrialQuery, ObjectRequest<JobSpec>>
    ) async throws(Problem) -> Reply<JobView> {
        let call = request.call
        guard let name = request.body.name else {
            throw Problems.routes.nameMissing().at("#/name", Problems.routes.writeNameAndSpec())
        }
        try call.checkTenant(request.body.tenant)
        let job = try await master.operations.jobs.add(
            name,
            request.body.spec.value,
            as: master.caller(call),
            try call.intent(request.query)
        )
        return try await master.reply(withSaved: job.record, to: request, status: job.status)
    }

    private func replace(
        _ request: APIRequest<String, TrialQuery, ObjectRequest<JobSpec>>
    ) async throws(Problem) -> Reply<JobView> {
        let call = request.call
        let expectation = try call.expectation(orVersion: request.body.version)
        try call.checkTenant(request.body.tenant)
        let job: WrittenObject
        do throws(Problem) {
            job = try await master.operations.jobs.replace(
                request.path,
                with: request.body.spec.value,
                expecting: expectation,
                as: master.caller(call),
                try call.intent(request.query)
            )
        } catch {
            let key = ObjectKey(tenant: call.tenant, kind: .job, name: request.path)
            throw error.naming(headersFor: key)
        }
        return try await master.reply(withSaved: job.record, to: request, status: job.status)
    }

    private func patch(
        _ request: APIRequest<String, TrialQuery, SpecRequest<JobSpec>>
    ) async throws(Problem) -> Reply<JobView> {
        let call = request.call
        let record = try await master.operations.jobs.patchJob(
            request.path,
            with: request.body.spec.value,
            expecting: try Conditions(call.request).required().expectation,
            as: master.caller(call),
            try call.intent(request.query)
        )
        return try await master.reply(withSaved: record, to: request)
    }

    private func remove(
        _ request: APIRequest<String, TrialQuery, Nothing>
    ) async throws(Problem) -> Reply<DeletedView> {
        let call = request.call
        let record = try await master.operations.jobs.remove(
            request.path,
            expecting: try Conditions(call.request).required().expectation,
            as: master.caller(call),
            try call.intent(request.query)
        )
        return .deleted(record, request.query)
    }
}

internal import API
internal import MemberAPI
internal import Operations
internal import Vocabulary

/// The routes under `/v1/jobs` that change something.
struct JobChangeRoutes: RouteGroup {
    let master: MasterContext

    var routes: [Route] {
        Route(Endpoints.addJob, .to(.editJob)) { request in
            guard let name = request.body.name else {
                throw Problems.routes.nameMissing().at("#/name", Problems.routes.writeNameAndSpec())
            }
            try request.call.checkTenant(request.body.tenant)
            try caller(request).requireOwn(job: name)
            let job = try await operations.jobs.add(
                name,
                request.body.spec.value,
                as: caller(request),
                try request.intent()
            )
            return try await master.reply(withSaved: job, to: request)
        }
        Route(Endpoints.replaceJob, .to(.editJob)) { request in
            let job = try await request.replace(.job) { expectation in
                try await operations.jobs.replace(
                    request.path,
                    with: request.body.spec.value,
                    expecting: expectation,
                    as: caller(request),
                    try request.intent()
                )
            }
            return try await master.reply(withSaved: job, to: request)
        }
        Route(Endpoints.patchJob, .to(.editJob)) { request in
            let job = try await operations.jobs.patchJob(
                request.path,
                with: request.body.spec.value,
                expecting: try request.requiredExpectation(),
                as: caller(request),
                try request.intent()
            )
            return try await master.reply(withSaved: job, to: request)
        }
        Route(Endpoints.deleteJob, .to(.editJob)) { request in
            let record = try await operations.jobs.remove(
                request.path,
                expecting: try request.requiredExpectation(),
                as: caller(request),
                try request.intent()
            )
            return .deleted(record, request.query)
        }
    }
}

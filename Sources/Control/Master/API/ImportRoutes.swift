internal import API
internal import Crontab
internal import Documents
internal import Manifests
internal import MemberAPI
internal import Operations
internal import Vocabulary

/// `POST /v1/import:crontab` and `/v1/manifests:convert`, for clients that cannot parse these.
struct ImportRoutes: RouteGroup {
    let master: MasterContext

    var routes: [Route] {
        Route(Endpoints.importCrontab, .to(.applyManifests)) { request in
            let call = request.call
            var plan = try plan(request.body)
            plan.resume(EarlierImport(try await jobs(like: plan, call), plan.options))
            let applied = try await operations.manifests.apply(
                plan.manifests,
                as: caller(request),
                try request.intent()
            )
            var view = CrontabView(plan, applied)
            view.isDryRun = request.query.isDryRun
            return .changed(view, request.query, headers: [applied.revision.header])
        }
        Route(Endpoints.convertManifest, .signedIn) { $0.body }
    }

    private func plan(_ request: CrontabRequest) throws -> CrontabPlan {
        guard let text = request.text else {
            throw Problem.field("text", Problems.routes.crontabMissing())
        }
        if request.hasUserField, request.user != nil {
            throw Problem.field("user", Problems.routes.userInEachLine())
        }
        var options = CrontabOptions()
        options.prefix = request.prefix
        options.zone = request.timeZone
        options.user = request.user
        options.keepsOutput = request.keepsOutput
        options.members = request.sharedFields
        return try CrontabPlan(
            reading: text,
            layout: request.hasUserField ? .system : .user,
            options,
            zones: master.zones,
            within: CrontabPlan.Bounds(
                lines: Limits.crontabLines,
                bytes: Limits.crontabBytes,
                memberBytes: JSON.bytes(.object(options.members)).count
            )
        )
    }

    /// The existing jobs that an earlier import of this crontab may have created.
    private func jobs(like plan: CrontabPlan, _ call: Call) async throws -> [Value] {
        let matches = EarlierImport.matcher(for: plan.jobs)
        let names = Set(plan.jobs.map(\.name))
        var jobs: [Value] = []
        try await master.replica.forEach(.job, in: call.tenant) { record in
            guard record.key.name.hasPrefix(plan.options.prefix),
                call.filter.admits(record.key.name)
            else { return }
            let job = ObjectDocument.value(of: record)
            if matches(job) || names.contains(record.key.name) { jobs.append(job) }
        }
        return jobs
    }
}

extension CrontabView {
    fileprivate init(_ plan: CrontabPlan, _ applied: AppliedManifests) {
        self.init()
        let steps = Dictionary(applied.steps.map { ($0.name, $0) }) { $1 }
        manifests = plan.manifests
        refused = plan.refusedCount
        lines = plan.lines.map { line in
            var view = Line()
            view.number = line.number
            view.text = line.text
            switch line.outcome {
            case .noted(let note):
                view.outcome = OpenEnum(.note)
                view.notes = [note]
            case .refused(let why):
                view.outcome = OpenEnum(.refuse)
                view.notes = [why]
            case .job(let name, let words, let notes):
                view.outcome = OpenEnum(.job(steps[name]?.action ?? .unchanged))
                view.preview = steps[name]?.preview
                view.job = name
                view.scheduleText = words
                view.notes = notes
            }
            return view
        }
    }
}

internal import API
internal import Notifier
internal import Fields
internal import JobIndex
internal import MemberAPI
internal import Messages
internal import Operations
internal import Vocabulary

/// The routes that show which messages templates and policies would produce for runs.
struct MessageRuleRoutes: RouteGroup {
    private static let week = Duration.seconds(7 * 86_400)

    let master: MasterContext

    var routes: [Route] {
        Route(Endpoints.previewTemplate, .role(.reader)) { request in
            FilledView(
                try await operations.messages.preview(
                    request.path,
                    of: request.query.run.normalized,
                    language: request.query.language.map(MessageLanguage.init) ?? .english,
                    as: caller(request)
                )
            )
        }
        Route(Endpoints.simulatePolicies, .role(.reader)) { request in
            let caller = caller(request)
            let rules = try await operations.messages.messageRules(caller)
            return try await simulation(
                of: rules,
                within: rules,
                over: request.query.age ?? Self.week,
                caller
            )
        }
        Route(Endpoints.previewDraft, .role(.reader), previewDraft)
        Route(Endpoints.simulateDraft, .role(.reader)) { request in
            let body = request.body
            let caller = caller(request)
            let draft = try PolicySpec(checking: body.spec.value, zones: master.zones, at: "#/spec")
            let rules = try await operations.messages.messageRules(caller)
            for (level, name) in ([draft.channel] + draft.escalations.map(\.channel)).enumerated() {
                guard let name, rules.channel(name, in: caller.tenant) == nil else { continue }
                let pointer = level == 0 ? "#/spec/channel" : "#/spec/escalate/\(level - 1)/channel"
                throw Problem.invalid(Problem.noSuch("channel", name.sanitized).reason, at: pointer)
            }
            return try await simulation(
                // The draft is simulated alone; coverage includes the policies that stay.
                of: rules.with(draft, in: caller.tenant) { _ in false },
                within: rules.with(draft, in: caller.tenant) { $0 != body.name },
                over: Self.week,
                caller
            )
        }
    }

    /// Renders an unsaved template for the given run, or else for an example incident.
    private func previewDraft(
        _ request: APIRequest<Nothing, Nothing, FillingRequest>
    ) async throws -> FilledView {
        let body = request.body
        let caller = caller(request)
        let spec = try TemplateSpec(checking: body.spec.value, zones: master.zones, at: "#/spec")
        var incident = Incident.example(in: caller.tenant, at: master.clock.now)
        if let run = body.run {
            incident = try await operations.messages.incident(about: run.normalized, caller)
        }
        let language: MessageLanguage? = body.language.map(MessageLanguage.init) ?? .english
        let wording = AlertRenderer(
            language: language,
            origin: AlertOrigin(master.members) ?? AlertOrigin()
        )
        return FilledView(
            wording.document(of: incident, by: MessageTemplate(spec, language: language))
        )
    }

    /// Simulates the `simulated` rules, and lists the jobs that no rule in `all` covers.
    private func simulation(
        of simulated: MessageRules,
        within all: MessageRules,
        over age: Duration,
        _ caller: Caller
    ) async throws -> SimulationView {
        let start = master.clock.now - age
        var view = SimulationView(
            try await operations.messages.simulatePolicies(of: simulated, since: start, as: caller)
        )
        var coverage = AlertCoverage(all)
        let uncovered = try await master.jobs(in: caller.tenant, within: caller.filter).filter {
            !coverage.covers($0.key, owner: $0.writtenOwner, labels: $0.writtenLabels)
        }
        view.uncoveredJobs = uncovered.firstNames
        view.uncoveredCount = uncovered.count
        return view
    }
}

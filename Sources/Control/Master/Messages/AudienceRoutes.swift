// Routes that show who is notified about a job, and what uses a channel.

internal import API
internal import Fields
internal import JobIndex
internal import Manifests
internal import MemberAPI
internal import Messages
internal import Operations
internal import Vocabulary

/// `GET /v1/jobs/{name}/audience` and `GET /v1/channels/{name}/use`.
struct AudienceRoutes: RouteGroup {
    let master: MasterContext

    var routes: [Route] {
        Route(Endpoints.audience, .role(.reader)) { request in
            let caller = caller(request)
            let query = request.query
            let spec =
                query.isDraft
                ? nil : try await master.editor.job(request.path, tenant: caller.tenant).job.spec
            var view = AudienceView()
            view.items = try await operations.messages.messageRules(caller).audience(
                of: request.key(.job),
                owner: spec?.owner ?? query.owner,
                labels: spec?.labels ?? query.labels,
                alerts: spec?.alerts ?? JobAlerts()
            )
            return view
        }
        Route(Endpoints.channelUse, .role(.reader)) { request in
            let key = request.key(.channel)
            let record = try await master.editor.record(key)
            let rules = try await operations.messages.messageRules(caller(request))
            var view = ChannelUseView()
            view.policies = rules.policies(naming: key)
            view.jobs = try await master.jobs(in: key.tenant, within: request.call.filter).filter {
                $0.channel == key.name
            }
            .firstNames
            view.last = try await operations.messageLog.page(
                of: key.tenant,
                after: nil,
                limit: 1,
                among: { $0.channelKey == key },
                where: { _ in true }
            ).items.first
            if rules.policies[key.tenant] == nil {
                let channel = ChannelSpec(lenient: ObjectDocument.spec(of: record) ?? .null)
                view.suggestedPolicy = PolicySpec.suggested(for: channel, called: key.name).map {
                    SpecTree($0)
                }
            }
            return view
        }
    }
}

extension [JobSummary] {
    /// The first twenty job names, in sorted order.
    var firstNames: [String] { [String](map(\.key.name).sorted().prefix(20)) }
}

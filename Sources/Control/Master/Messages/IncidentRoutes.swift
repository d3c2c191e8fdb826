// Routes that list current incidents, and acknowledge or silence them.

internal import API
internal import MemberAPI
internal import Messages
internal import Operations
internal import Vocabulary

/// The routes under `/v1/incidents` and `/v1/silences`.
struct IncidentRoutes: Sendable {
    let master: MasterContext

    var routes: [Route] {
        [
            Route(Endpoints.incidents, .role(.reader), incidents),
            Route(Endpoints.acknowledge, .to(.silenceIncidents), acknowledge),
            Route(Endpoints.silences, .role(.reader), silences),
            Route(Endpoints.addSilence, .to(.silenceIncidents), silence),
            Route(Endpoints.endSilence, .to(.silenceIncidents)) { request in
                let caller = master.caller(request.call)
                return SilenceView(
                    try await master.operations.messages.endSilence(request.path, as: caller)
                )
            },
        ]
    }

    private func incidents(
        _ request: APIRequest<Nothing, PageQuery, Nothing>
    ) async throws(Problem) -> IncidentListing {
        let current = try await CurrentIncidents(master, of: request.call.listedTenant)
        let open = request.query.slice(of: current.entries, by: \.incident.sortKey)
        return open.listing(of: current.views(of: Array(open.items)))
    }

    private func silences(
        _ request: APIRequest<Nothing, PageQuery, Nothing>
    ) async throws(Problem) -> SilenceListing {
        let all = try await master.operations.messageLog.silences(at: master.clock.now)
        let own = request.query.slice(of: all.filter { $0.tenant == request.call.tenant }, by: \.id)
        return own.listing(of: own.items.map(SilenceView.init))
    }

    private func acknowledge(
        _ request: APIRequest<String, Nothing, QuietRequest>
    ) async throws(Problem) -> SilenceView {
        let open = try await CurrentIncidents(master, of: request.call.tenant).entries
        return SilenceView(
            try await master.operations.messages.acknowledge(
                request.path,
                among: open.map(\.incident),
                for: request.body.length ?? .seconds(86_400),
                reason: request.body.reason,
                as: master.caller(request.call)
            )
        )
    }

    private func silence(
        _ request: APIRequest<Nothing, Nothing, SilenceRequest>
    ) async throws(Problem) -> SilenceView {
        SilenceView(
            try await master.operations.messages.silence(
                request.body.subject,
                from: request.body.start,
                for: request.body.quiet.length ?? .seconds(3_600),
                reason: request.body.quiet.reason,
                as: master.caller(request.call)
            )
        )
    }
}

extension Incident {
    /// The sort key for paging; it omits the start of an unstored incident, which keeps changing.
    fileprivate var sortKey: String { (isStored ? since.description : "seen") + id }
}

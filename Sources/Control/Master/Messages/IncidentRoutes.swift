internal import API
internal import Gossip
internal import Manifests
internal import MemberAPI
internal import Membership
internal import Messages
internal import Operations
internal import Vocabulary

/// The routes under `/v1/incidents` and `/v1/silences`.
struct IncidentRoutes: RouteGroup {
    private static let defaultAcknowledgement = Duration.seconds(86_400)
    private static let defaultSilence = Duration.seconds(3_600)

    let master: MasterContext

    var routes: [Route] {
        Route(Endpoints.incidents, .role(.reader)) { request in
            let current = try await CurrentIncidents(master, for: request.call)
            let open = request.query.slice(of: current.entries, by: \.incident.sortKey)
            return open.listing(of: current.views(of: open.items))
        }
        Route(Endpoints.acknowledge, .to(.silenceIncidents)) { request in
            let open = try await CurrentIncidents(master, of: request.tenant).entries
            return SilenceView(
                try await operations.messages.acknowledge(
                    request.path,
                    among: open.map(\.incident),
                    for: request.body.length ?? Self.defaultAcknowledgement,
                    reason: request.body.reason,
                    as: caller(request)
                )
            )
        }
        Route(Endpoints.silences, .role(.reader)) { request in
            let all = try await operations.messageLog.silences(at: master.clock.now)
            let filter = request.call.filter
            var silences = all.filter { $0.tenant == request.tenant }
            if filter.isLimited {
                let jobs = try await master.editor.candidates(
                    for: silences.map(\.selector),
                    in: request.tenant
                )
                .filter { filter.admits($0.name) }
                // A silence that reaches beyond the caller's jobs is narrowed to them, or hidden.
                silences = silences.compactMap { silence in
                    guard !filter.covers(silence.selector) else { return silence }
                    let names = jobs.filter(silence.selector.matches).map(\.name)
                    guard silence.subject != nil, !names.isEmpty else { return nil }
                    return modified(silence) { $0.subject = names.joined(separator: ",") }
                }
            }
            let own = request.query.slice(of: silences, by: \.id)
            return own.listing(of: own.items.map(SilenceView.init))
        }
        Route(Endpoints.addSilence, .to(.silenceIncidents)) { request in
            let selector = JobSelector(list: request.body.subject.truncated(to: 1_000))
            let jobs = try await master.editor.candidates(for: [selector], in: request.tenant)
            let silence = try await operations.messages.silence(
                request.body.subject,
                from: request.body.start,
                for: request.body.quiet.length ?? Self.defaultSilence,
                reason: request.body.quiet.reason,
                as: caller(request)
            )
            var view = SilenceView(silence)
            view.selection = SelectionView(of: selector, among: jobs)
            let others = master.gossip.members.map(\.name.text) + Incident.fixedSubjects
            let idle = selector.idleTerms(among: jobs + others.map { .init($0) })
            if !idle.isEmpty {
                view.warnings = [Reasons.warnings.selectsNothing(idle.map(\.description)).text]
            }
            return view
        }
        Route(Endpoints.endSilence, .to(.silenceIncidents)) { request in
            SilenceView(try await operations.messages.endSilence(request.path, as: caller(request)))
        }
    }
}

extension Incident {
    /// The sort key for paging; it omits the start of an unstored incident, which keeps changing.
    fileprivate var sortKey: String { (isStored ? since.description : "seen") + id }
}

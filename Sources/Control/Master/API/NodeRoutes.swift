// Routes that list, drain and remove nodes.

internal import API
internal import Membership
internal import Gossip
internal import HTTPService
internal import LockLease
internal import MemberAPI
internal import Operations
internal import Vocabulary

/// The routes under `/v1/nodes`.
struct NodeRoutes: Sendable {
    let master: MasterContext

    var routes: [Route] {
        [
            Route(Endpoints.nodes, .role(.reader), list),
            Route(Endpoints.drainNode, .to(.drainNode)) { request in
                try await change(request, to: request.body)
            },
            Route(Endpoints.undrainNode, .to(.drainNode)) { request in
                try await change(request, to: nil)
            },
            Route(Endpoints.removeMember, .clusterRole(.admin), remove),
        ]
    }

    private func list(
        _ request: APIRequest<Nothing, PageQuery, Nothing>
    ) async throws(Problem) -> Listing<MemberView, Nothing> {
        let sessions = try await master.withStore { try await $0.sessionsCountingTimers() }
        let snapshot = await MemberSnapshot(master)
        let members = snapshot.views(
            of: try await master.allMembers(),
            sessions: sessions,
            showing: TagFilter(for: request.call.principal)
        )
        return Listing(request.query.page(of: members))
    }

    /// Drains the node, or lets it take runs again if `drain` is `nil`.
    private func change<Body>(
        _ request: APIRequest<NodeName, TrialQuery, Body>,
        to drain: DrainRequest?
    ) async throws(Problem) -> Reply<DrainView> {
        let call = request.call
        var view = DrainView()
        view.name = request.path
        view.isDraining = drain != nil
        view.isDryRun = request.query.isDryRun
        view.revision = try await master.operations.drains.drain(
            view.name,
            view.isDraining,
            deadline: drain?.deadline.map(master.clock.now.advanced),
            expecting: try Conditions(call.request).expectation,
            as: master.caller(call),
            try call.intent(request.query)
        ).revision
        return .changed(view, request.query, headers: [view.revision.header])
    }

    private func remove(
        _ request: APIRequest<NodeName, Nothing, Nothing>
    ) async throws(Problem) -> RemovedMemberView {
        let audit = master.audit("node.delete", request.path.text, request.call)
        return try await MemberRemover(master: master, name: request.path).remove(audit: audit)
    }
}

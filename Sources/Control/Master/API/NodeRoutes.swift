internal import Membership
internal import API
internal import LockLease
internal import MemberAPI
internal import Operations
internal import Vocabulary

/// The routes under `/v1/nodes`, and those of the cluster's hold.
struct NodeRoutes: RouteGroup {
    let master: MasterContext

    var routes: [Route] {
        Route(Endpoints.nodes, .role(.reader)) { request in
            let sessions = try await master.store.sessionsCountingTimers()
            let snapshot = await MemberSnapshot(master)
            let members = snapshot.views(
                of: try await master.allMembers(),
                sessions: sessions,
                showing: TagFilter(for: request.call.principal)
            )
            return Listing(request.query.page(of: members))
        }
        Route(Endpoints.drainNode, .to(.drainNode)) { try await change($0, to: $0.body) }
        Route(Endpoints.undrainNode, .to(.drainNode)) { try await change($0, to: nil) }
        Route(Endpoints.holdCluster, .to(.holdCluster)) { request in
            try await setHold(reason: request.body.reason, as: caller(request))
        }
        Route(Endpoints.releaseCluster, .to(.holdCluster)) { request in
            try await setHold(reason: nil, as: caller(request))
        }
        Route(Endpoints.forgetMember, .clusterRole(.admin)) { request in
            let name = request.path
            let audit = master.audit("node.forget", name.text, request.call)
            var view = ForgottenMemberView()
            view.name = name
            view.lostRuns = try await MemberRemover(master: master, name: name).forget(
                .requested(audit)
            )
            await master.gossip.dismiss(name)
            return view
        }
        Route(Endpoints.removeMember, .clusterRole(.admin)) { request in
            let audit = master.audit("node.delete", request.path.text, request.call)
            return try await MemberRemover(master: master, name: request.path).remove(audit: audit)
        }
    }

    private func setHold(reason: String?, as caller: Caller) async throws -> Reply<HoldView> {
        var view = HoldView()
        view.isHeld = reason != nil
        view.revision = try await operations.holds.set(reason: reason, as: caller)
        return .json(view, headers: [view.revision.header])
    }

    /// Drains the node, or lets it take runs again if `drain` is `nil`.
    private func change<Body>(
        _ request: APIRequest<NodeName, DryRunQuery, Body>,
        to drain: DrainRequest?
    ) async throws -> Reply<DrainView> {
        var view = DrainView()
        view.name = request.path
        view.isDraining = drain != nil
        view.isDryRun = request.query.isDryRun
        view.revision = try await operations.drains.drain(
            view.name,
            view.isDraining,
            deadline: drain?.deadline.map(master.clock.now.advanced),
            expecting: try request.expectation(),
            as: caller(request),
            try request.intent()
        ).revision
        return .changed(view, request.query, headers: [view.revision.header])
    }
}

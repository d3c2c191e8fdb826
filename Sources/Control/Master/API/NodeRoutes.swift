// Nodes: who is there, and taking one out of the race.

internal import Membership
internal import Documents
internal import Gossip
internal import HTTPService
internal import LockLease
internal import MemberAPI
internal import Operations
internal import Vocabulary

/// The routes under `/v1/nodes`.
struct NodeRoutes: Sendable {
    let master: MasterParts

    var routes: [Route] {
        [
            Route(
                "GET",
                "/v1/nodes",
                .role(.reader),
                .does("Lists nodes and masters", .page(.member)),
                takes: ["limit", "cursor"]
            ) {
                call async throws(Problem) in
                try await list(call)
            },
            Route(
                "POST",
                "/v1/nodes/{name}:drain",
                .to(.drainNode),
                .does("Has a node take no more runs", .drain),
                takes: [.trial],
                body: ["deadline"]
            ) {
                call async throws(Problem) in
                try await setDrain(call, true)
            },
            Route(
                "POST",
                "/v1/nodes/{name}:undrain",
                .to(.drainNode),
                .does("Has it take runs again", .drain),
                takes: [.trial]
            ) {
                call async throws(Problem) in
                try await setDrain(call, false)
            },
            Route(
                "DELETE",
                "/v1/nodes/{name}",
                .clusterRole(.admin),
                .does("Removes a member for good", ["lost_runs": .integer, "key": .integer])
            ) { call async throws(Problem) in
                let remover = MemberRemover(master: master, name: NodeName(call.capture("name")))
                return .json(
                    try await remover.remove(
                        audit: master.audit("node.delete", remover.name.text, call)
                    )
                )
            },
        ]
    }

    private func list(_ call: Call) async throws(Problem) -> HTTPResponse {
        let views = try await master.ask { store async throws(StoreError) in
            try await store.sessions()
        }
        let sight = await MemberSight(master)
        let items = sight.views(
            of: await master.listedMembers(),
            sessions: views,
            showing: TagFilter(for: call.principal)
        )
        return .page(try call.page(ofMembers: items))
    }

    private func setDrain(_ call: Call, _ isDraining: Bool) async throws(Problem) -> HTTPResponse {
        let name = NodeName(call.capture("name"))
        let record = try await master.operations.drain(
            name,
            isDraining,
            deadline: try call.duration("deadline").map(master.clock.now.advanced),
            expecting: try Conditions(call.request).expectation,
            as: master.caller(call),
            try call.intent()
        )
        let revision = record.revision.description
        return .changed(
            ["name": .string(name.text), "draining": .bool(isDraining), "rev": .string(revision)],
            call,
            headers: [(name: "Rota-Revision", value: revision)]
        )
    }
}

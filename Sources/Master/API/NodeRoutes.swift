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
            // It is one page; clients that ask every list alike say how they want theirs.
            Route("GET", "/v1/nodes", .role(.reader), takes: ["limit", "cursor"]) {
                _ async throws(Problem) in
                try await list()
            },
            Route("POST", "/v1/nodes/{name}:drain", .to(.drainNode), takes: [.trial]) {
                call async throws(Problem) in
                try await setDrain(call, true)
            },
            Route("POST", "/v1/nodes/{name}:undrain", .to(.drainNode), takes: [.trial]) {
                call async throws(Problem) in
                try await setDrain(call, false)
            },
            Route("DELETE", "/v1/nodes/{name}", .role(.admin)) { call async throws(Problem) in
                try call.demandAllTenants(for: "nodes serve all of them")
                let remover = MemberRemover(master: master, name: NodeName(call.capture("name")))
                return .json(try await remover.remove(by: call.principal.name))
            },
        ]
    }

    private func list() async throws(Problem) -> HTTPResponse {
        let views = try await master.ask { store async throws(StoreError) in
            try await store.sessions()
        }
        let sight = await MemberSight(master)
        let members = await master.listedMembers()
        let items = members.map { member in
            sight.view(of: member, session: views.last { $0.node.name == member.name && $0.isLive })
        }
        return .json(["items": .array(items), "next": .null])
    }

    private func setDrain(_ call: Call, _ isDraining: Bool) async throws(Problem) -> HTTPResponse {
        let name = NodeName(call.capture("name"))
        let record = try await master.operations.drain(
            name,
            isDraining,
            expecting: try Conditions(call.request).expectation,
            as: call.caller,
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

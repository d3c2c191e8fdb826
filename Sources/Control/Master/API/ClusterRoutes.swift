// The cluster as a whole: is it sound, what needs somebody.

internal import JobIndex
internal import JobList
internal import Membership
internal import CronEval
internal import Documents
internal import Gossip
internal import HTTPService
internal import LockLease
internal import MemberAPI
internal import Platform
internal import Vocabulary

/// `GET /v1/cluster`, `/v1/events`, health, metrics and the index.
struct ClusterRoutes: Sendable {
    let master: MasterParts

    var routes: [Route] {
        [
            Route(
                "GET",
                "/healthz",
                .open,
                .does("Says that the process lives", media: ["text/plain"])
            ) { _ in .text("ok\n") }.counted(as: .none),
            Route(
                "GET",
                "/readyz",
                .open,
                .does("Says that the store answers", media: ["text/plain"])
            ) { _ async throws(Problem) in try await ready() }.counted(as: .probe),
            Route("GET", "/version", .open, .does("Tells the release", ["version": .text])) { _ in
                .json(["version": .string(rotaVersion)])
            }.counted(as: .none),
            Route(
                "GET",
                "/metrics",
                .role(.reader),
                .does("Tells figures for Prometheus", media: ["text/plain"])
            ) { _ async throws(Problem) in
                .text(await MasterMetrics.text(of: master))
            },
            Route(
                "GET",
                "/v1",
                .role(.reader),
                .does(
                    "Lists routes and limits",
                    ["routes": .list(.text), "limits": .map(.integer)]
                )
            ) { _ in index },
            Route("GET", "/v1/openapi.json", .open, .does("Describes the API", .mapping)) { _ in
                .json(OpenAPI.document(of: MasterAPI.routes(master), terms: Schema.terms))
            },
            Route(
                "GET",
                "/v1/cluster",
                .role(.reader),
                .does("Sums the cluster up", .cluster),
                cluster
            ),
            Route(
                "GET",
                "/v1/events",
                .role(.reader),
                .does("Follows what happens", media: RouteDescription.feed),
                takes: [.tenants, "since", "mode", .words("topics")]
            ) { call async throws(Problem) in
                try await master.events.answer(call)
            },
        ]
    }

    private var index: HTTPResponse {
        let routes = MasterAPI.routes(master).filter { $0.about != nil || $0.access == .cluster }
        return .json([
            "version": .string(rotaVersion), "api": "v1",
            "limits": StatedLimit.value(of: master.api.limits),
            "routes": .array(routes.map { .string($0.title) }),
            "takes": .object(Dictionary(routes.map { ($0.title, $0.taken) }) { first, _ in first }),
        ])
    }

    private func ready() async throws(Problem) -> HTTPResponse {
        _ = try await master.ask { store async throws(StoreError) in try await store.pulse() }
        return .text("[+]store ok\n[+]list ok\nready\n")
    }

    private func cluster(_ call: Call) async throws(Problem) -> HTTPResponse {
        let members = await master.listedMembers()
        var states: [String: Value] = [:]
        for state in ["alive", "suspect", "failed", "left"] {
            let count = members.count { $0.role == .node && "\($0.state)" == state }
            states[state] = .integer(Int64(count))
        }
        let head = await master.replica.position()
        let behind = members.aliveNodes.filter { $0.position != head }.map(\.name.text).sorted()
        var open = RunFilter()
        open.tenant = call.tenant
        let running = try await master.openRuns(open)
        let divided = await master.upcoming.divided(of: call.tenant, at: master.clock.now)
        let failures = try await failures(in: call.tenant, divided: [divided.jobs])
        let attention = try await Attention(master, tenant: call.tenant, running: running)
        return .json([
            "tenant": .string(call.tenant), "revision": .string(head.revision.description),
            "digest": .string(String(head.digest.description.prefix(6))),
            "nodes": .object(states), "behind": .array(behind.map { .string($0) }),
            "jobs": .integer(Int64(await count(call.tenant))),
            "running": .integer(Int64(running.count)),
            "masters": .integer(
                Int64(members.count { $0.role == .master && $0.state == .alive })
            ),
            "attention": .array(
                attention.items + failures.map(Attention.item(of:))
                    + (divided.isComplete ? [] : [unread])
            ),
        ])
    }

    private var unread: Value {
        let words = "\(master.settings.name) is still reading the list; more may need you"
        return Attention.item(.member, "", words, "rota status")
    }

    /// With the jobs whose newest part has gone well, and another has not.
    private func failures(
        in tenant: String,
        divided: [[String: JobSummary]]
    ) async throws(Problem) -> [RunRecord] {
        let last = try await master.lastRuns(of: divided)
        let hidden = divided.flatMap(\.values).compactMap { last[$0.uid] ?? nil }.filter {
            $0.id != $0.newest && RunState.troubles.contains($0.state)
        }
        return try await master.ask { store async throws(StoreError) in
            var found = try await store.lastFailures(in: tenant)
            for part in hidden {
                if let run = try await store.run(part.id),
                    !found.contains(where: { $0.key.job == run.key.job })
                {
                    found.append(run)
                }
            }
            return found
        }
    }

    private func count(_ tenant: String) async -> Int {
        (try? await master.replica.count(kind: .job, tenant: tenant)) ?? 0
    }
}

extension Route {
    fileprivate var title: String { "\(method) \(pattern)" }

    /// Its parameters and the members of its body, by name.
    fileprivate var taken: Value {
        var members: [String: Value] = [
            "parameters": .array(parameters.map { .string($0.name) })
        ]
        if method != "GET", let fields = body.members {
            members["body"] = .array(fields.map { .string($0) })
        }
        return .object(members)
    }
}

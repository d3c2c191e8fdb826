// Workers, for their operators.

internal import Documents
internal import Gossip
internal import HTTPClient
internal import HTTPService
internal import MemberAPI
internal import Membership
internal import Operations
internal import Vocabulary

/// The routes under `/v1/workers` and `/v1/apps`.
struct WorkerRoutes: Sendable {
    let master: MasterParts

    private static let worker = Schema.named(
        "Worker",
        [
            "kind": .words(["worker", "executor", "drain"]), "app": .text, "name": .text,
            "state": .text, "build?": .integer, "node?": .text, "handlers?": .list(.text),
            "runs?": .list(.text), "seen?": .instant,
        ]
    )

    var routes: [Route] {
        [
            Route(
                "GET",
                "/v1/workers",
                .role(.reader),
                .does("Lists workers, executors and drained hosts, by app", .page(Self.worker)),
                takes: ["app", "limit", "cursor"],
                list
            ),
            pausing("pause", "Pauses all jobs of an app"),
            pausing("resume", "Takes that pause back"),
            draining("drain", "Has the workers of a host take no more runs"),
            draining("undrain", "Has them take runs again"),
        ]
    }

    private func list(_ call: Call) async throws(Problem) -> HTTPResponse {
        let drains = try await master.operations.apps.drained(in: call.tenant).map {
            ["kind": "drain", "app": "", "name": .string($0), "state": "drained"] as Value
        }
        let all = (try await workers(of: call.tenant) + drains).filter {
            call.request.parameter("app") ?? $0.text("app") == $0.text("app")
        }
        let listed = try call.slice(of: all) { "\($0.text("app")) \($0.text("name"))" }
        return listed.answer(listed.items)
    }

    private func pausing(_ verb: String, _ summary: String) -> Route {
        Route(
            "POST",
            "/v1/apps/{app}:\(verb)",
            .to(.pauseJob),
            .does(summary, ["name": .text, "jobs": .list(.text)])
        ) { call async throws(Problem) in
            let jobs = try await master.operations.setPaused(
                verb == "pause",
                app: call.capture("app"),
                as: master.caller(call)
            )
            return .json(["name": .string(call.capture("app")), "jobs": .of(jobs)])
        }
    }

    private func draining(_ verb: String, _ summary: String) -> Route {
        Route(
            "POST",
            "/v1/workers/{id}:\(verb)",
            .to(.pauseJob),
            .does(summary, ["name": .text, "workers": .list(Self.worker)])
        ) { call async throws(Problem) in
            let host = call.capture("id")
            let isThere = { (worker: Value) in
                let name = worker.text("name")
                return name == host || name.hasPrefix(host + "/") || name.contains("//\(host):")
            }
            if verb == "drain", try await !workers(of: call.tenant).contains(where: isThere) {
                throw Problem(
                    .notFound,
                    "There is no worker on \(host.plain).",
                    hint: "rota worker list"
                )
            }
            try await master.operations.setDrained(
                verb == "drain",
                host: host,
                as: master.caller(call)
            )
            // Nodes read the drains when they are asked.
            return .json([
                "name": .string(host),
                "workers": .array(try await workers(of: call.tenant).filter(isThere)),
            ])
        }
    }

    /// Each worker as the node tells it that has heard it last, and the executors.
    private func workers(of tenant: String) async throws(Problem) -> [Value] {
        let replies = await master.client.ask(
            master.gossip.members.filter { $0.role == .node && $0.isPresent },
            "/v1/member/workers?tenant=\(PercentCoding.encode(tenant))",
            within: .seconds(2)
        )
        let told = replies.flatMap { node, reply in
            ((try? JSON.parse(reply.get().body))?.items("items") ?? []).map {
                $0.with(["node": .string(node.text)])
            }
        }
        let workers = Dictionary(grouping: told) { [$0["app"], $0["name"]] }.values.compactMap {
            views in
            views.max { $0["seen"]?.instant ?? .epoch < $1["seen"]?.instant ?? .epoch }?.with([
                "handlers": .of(Set(views.flatMap { $0.texts("handlers") }).sorted())
            ])
        }
        return try await workers
            + master.operations.apps.executors(in: tenant).map {
                [
                    "kind": "executor", "app": .string($0.app), "name": .string($0.address),
                    "state": $0.isDrained ? "draining" : "registered", "seen": .of($0.seen),
                ]
            }
    }
}

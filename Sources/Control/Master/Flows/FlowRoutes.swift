// Chains, seen and steered, and approvals.

internal import API
internal import HTTPService
internal import MemberAPI
internal import Operations
internal import Vocabulary

/// `/v1/jobs/{name}/graph`, `/v1/runs/{id}/tree`, `:approve` and `:refuse`.
struct FlowRoutes: Sendable {
    private static let steered: Schema = ["jobs": .list(.text)]

    let master: MasterParts

    var routes: [Route] {
        [
            Route(
                "GET",
                "/v1/jobs/{name}/graph",
                .role(.reader),
                .does(
                    "Shows the jobs around one, at its chain's newest instant or another",
                    .graph
                ),
                takes: ["at"]
            ) { call async throws(Problem) in
                try await graph(call.capture("name"), at: call.instant("at"), call)
            },
            Route(
                "GET",
                "/v1/runs/{id}/tree",
                .role(.reader),
                .does("The same at the instant of a run", .graph),
                tree
            ),
            Route(
                "POST",
                "/v1/runs/{id}/tree:retry",
                .to(.retryRun),
                .does("Runs again what has failed in its chain, and what follows", Self.steered),
                retry
            ),
            Route(
                "POST",
                "/v1/runs/{id}/tree:kill",
                .to(.killRun),
                .does("Ends its instant in the whole chain", Self.steered),
                kill
            ),
            answer("approve", "Has an approval succeed"), answer("refuse", "Has an approval fail"),
        ]
    }

    private func graph(
        _ name: String,
        at instant: Instant?,
        _ call: Call
    ) async throws(Problem) -> HTTPResponse {
        let graph = try await master.operations.graph(around: name, as: master.caller(call))
        return .json(
            try await GraphView(master: master, graph: graph).value(around: name, at: instant)
        )
    }

    private func tree(_ call: Call) async throws(Problem) -> HTTPResponse {
        let run = try await master.logs.run(of: call)
        return try await graph(run.name.name, at: run.key.instant, call)
    }

    private func retry(_ call: Call) async throws(Problem) -> HTTPResponse {
        .json([
            "jobs": .of(
                try await master.operations.retryChain(of: id(call), as: master.caller(call))
            )
        ])
    }

    private func kill(_ call: Call) async throws(Problem) -> HTTPResponse {
        .json([
            "jobs": .of(
                try await master.operations.killChain(of: id(call), as: master.caller(call))
            )
        ])
    }

    private func answer(_ verb: String, _ words: String) -> Route {
        Route(
            "POST",
            "/v1/runs/{id}:\(verb)",
            .to(.approveRun),
            .does(words, .run),
            body: ["reason"]
        ) { call async throws(Problem) in
            let reason = try call.text("reason", of: call.document(), example: "\"checked\"") ?? ""
            return .json(
                RunView(
                    try await master.operations.answer(
                        id(call),
                        approving: verb == "approve",
                        reason: reason,
                        as: master.caller(call)
                    )
                ).value
            )
        }
    }

    private func id(_ call: Call) -> RunID { RunID(call.capture("id").uppercased()) }
}

// Channels, templates and policies; manifests make and change them.

internal import HTTPService
internal import Manifests
internal import MemberAPI
internal import Messages
internal import Operations
internal import Vocabulary

/// The routes under `/v1/channels`, `/v1/templates` and `/v1/policies`.
struct MessageRuleRoutes: Sendable {
    let master: MasterParts

    var routes: [Route] {
        [
            Route(
                "GET",
                "/v1/templates/{name}/preview",
                .role(.reader),
                .does(
                    "Fills a template from a past run",
                    ["text": .text, "document": .mapping],
                    terms: ["run": .text.saying("A run's id.")]
                ),
                takes: ["run", "language"],
                preview
            ),
            Route(
                "GET",
                "/v1/policies:simulate",
                .role(.reader),
                .does(
                    "Counts what the policies would have sent about past runs",
                    [
                        "runs": .integer,
                        "items": .list(["channel": .text, "alerts": .integer, "messages": .integer]
                        ),
                    ],
                    terms: ["since": .duration]
                ),
                takes: ["since"],
                simulate
            ),
        ] + ManifestKind.allCases.filter(\.isMessageRule).flatMap(routes)
    }

    private func routes(of described: ManifestKind) -> [Route] {
        let kind = described.objectKind
        let plural = described.plural
        let object: Schema = [
            "kind": .text, "name": .text, "version": .integer,
            "spec": .spec(of: .object(described)),
            "status?": [ObjectDocument.missingSecrets: .list(.text)],
        ]
        return [
            Route(
                "GET",
                "/v1/\(plural)",
                .role(.reader),
                .does("Lists \(plural)", .page(object)),
                takes: ["limit", "cursor"]
            ) { call async throws(Problem) in
                try await ReadYourWrites.wait(for: call, feed: master.feed)
                return .page(
                    try await master.replica.documents(
                        of: kind,
                        in: call.tenant,
                        after: call.cursor,
                        limit: call.pageLimit()
                    )
                )
            },
            Route(
                "GET",
                "/v1/\(plural)/{name}",
                .role(.reader),
                .does("Shows a \(kind.rawValue)", object)
            ) { call async throws(Problem) in
                .json(
                    ObjectDocument.value(
                        of: try await master.editor.record(
                            ObjectKey(tenant: call.tenant, kind: kind, name: call.capture("name"))
                        )
                    )
                )
            },
            Route(
                "DELETE",
                "/v1/\(plural)/{name}",
                .to(.applyManifests),
                .does("Deletes a \(kind.rawValue) that nothing uses", .deleted),
                takes: [.trial]
            ) { call async throws(Problem) in
                .deleted(
                    try await master.operations.remove(
                        kind,
                        call.capture("name"),
                        expecting: Conditions(call.request).expectation,
                        as: master.caller(call),
                        call.intent()
                    ),
                    call
                )
            },
        ]
    }

    private func preview(_ call: Call) async throws(Problem) -> HTTPResponse {
        let run = call.request.parameter("run") ?? ""
        let document = try await master.operations.preview(
            call.capture("name"),
            of: RunID(run.uppercased()),
            language: call.request.parameter("language").map(MessageLanguage.init) ?? .english,
            as: master.caller(call)
        )
        return .json(["text": .string(document.plainText), "document": document.value])
    }

    private func simulate(_ call: Call) async throws(Problem) -> HTTPResponse {
        guard let time = DurationText.parse(call.request.parameter("since") ?? "7d"),
            time <= .seconds(90 * 86_400)
        else { throw Problem(.badRequest, "since is a duration of at most 90d, such as 7d.") }
        return .json(
            try await master.operations.simulatePolicies(
                since: master.clock.now.advanced(by: .zero - time),
                as: master.caller(call)
            ).value
        )
    }
}

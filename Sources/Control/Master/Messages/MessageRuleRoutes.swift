// Channels, templates and policies; manifests make and change them.

internal import API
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
            Route(Endpoints.previewTemplate, .role(.reader), preview),
            Route(Endpoints.simulatePolicies, .role(.reader), simulate),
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

    private func preview(
        _ request: APIRequest<String, FillingQuery, Nothing>
    ) async throws(Problem) -> FilledView {
        FilledView(
            try await master.operations.preview(
                request.path,
                of: RunID(request.query.run.text.uppercased()),
                language: request.query.language.map(MessageLanguage.init) ?? .english,
                as: master.caller(request.call)
            )
        )
    }

    private func simulate(
        _ request: APIRequest<Nothing, SimulationQuery, Nothing>
    ) async throws(Problem) -> SimulationView {
        let age = request.query.age ?? .seconds(7 * 86_400)
        return SimulationView(
            try await master.operations.simulatePolicies(
                since: master.clock.now.advanced(by: .zero - age),
                as: master.caller(request.call)
            )
        )
    }
}

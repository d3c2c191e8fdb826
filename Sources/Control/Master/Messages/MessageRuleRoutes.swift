// Templates and policies, tried out.

internal import API
internal import HTTPService
internal import MemberAPI
internal import Messages
internal import Operations
internal import Vocabulary

/// The routes that tell what templates and policies would make of runs.
struct MessageRuleRoutes: Sendable {
    let master: MasterParts

    var routes: [Route] {
        [
            Route(Endpoints.previewTemplate, .role(.reader), preview),
            Route(Endpoints.simulatePolicies, .role(.reader), simulate),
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

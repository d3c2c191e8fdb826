internal import API
internal import HTTPService
internal import MemberAPI
internal import Operations
internal import Platform
internal import Vocabulary

/// The routes with which an application starts its jobs and reads their results.
struct WorkStartRoutes: Sendable {
    /// How long after its end a run counts as running while its log, with the results, is missing.
    private static let logGrace = Duration.seconds(10)

    let node: NodeContext

    var routes: [Route] {
        [Route(Endpoints.startWork, .worker, start), Route(Endpoints.workResult, .worker, result)]
    }

    private func start(
        _ request: APIRequest<Nothing, Nothing, WorkStartRequest>
    ) async throws -> WorkStart {
        let pendingStart = try await node.operations.runs.startFromCode(
            request.body.job,
            parameters: request.body.parameters,
            as: node.caller(of: request.call),
            try request.call.requestID()
        )
        return WorkStart {
            $0.job = request.body.job
            $0.scheduledTime = pendingStart.key.scheduledTime
        }
    }

    private func result(
        _ request: APIRequest<Nothing, Nothing, WorkStart>
    ) async throws -> WorkResultView {
        let progress = try await node.operations.runs.progress(
            of: request.body.job,
            at: request.body.scheduledTime,
            as: node.caller(of: request.call)
        )
        switch progress {
        case .waiting: return WorkResultView()
        case .running(let run): return view(.open, run)
        case .summarized(let state, let failed, let reason, let results):
            return view(state, failed?.id, reason: reason, results: results)
        case .ended(let state, let run):
            if let results = await node.logProxy.finalResults(of: run) {
                return view(state, run.id, reason: run.reason, results: results)
            }
            if let end = run.finishedAt, SystemClock.wall < end + Self.logGrace {
                return view(.open, run.id)
            }
            let ending = run.ending.adding(note: Problems.starts.resultsUnavailable(run.id))
            let known = view(state, run.id, reason: ending.text, results: run.values.results)
            return modified(known) { $0.hasIncompleteResults = true }
        }
    }

    private func view(
        _ state: RunState,
        _ run: RunID?,
        reason: String = "",
        results: [String: String] = [:]
    ) -> WorkResultView {
        WorkResultView {
            $0.state = state.word
            $0.isFinished = !state.isOpen
            $0.run = run
            $0.reason = reason
            $0.results = results
        }
    }
}

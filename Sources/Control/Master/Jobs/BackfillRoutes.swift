// Past instants that are to run after all.

internal import API
internal import HTTPService
internal import LockLease
internal import MemberAPI
internal import Operations
internal import Vocabulary

/// `POST /v1/jobs/{name}:backfill`: triggers for the instants of a stretch of the past.
struct BackfillRoutes: Sendable {
    let master: MasterParts

    var routes: [Route] { [Route(Endpoints.backfillJob, .to(.backfillJob), replying: backfill)] }

    private func backfill(
        _ request: APIRequest<String, TrialQuery, BackfillRequest>
    ) async throws(Problem) -> Reply<BackfillView> {
        let call = request.call
        let wish = try BackfillWish(request.body)
        let isPlan = request.body.isPlan || request.query.isTrial
        let id = try call.requestID()
        let backfill = try await master.operations.backfill(
            request.path,
            wish,
            expecting: try Conditions(call.request).expectation,
            as: master.caller(call),
            isPlan ? .trial : .change(id)
        )
        var view = BackfillView(backfill, of: wish)
        view.isPlan = isPlan
        return .json(view, status: isPlan ? 200 : 201)
    }
}

extension BackfillView {
    fileprivate init(_ backfill: Backfill, of wish: BackfillWish) {
        self.init()
        job = backfill.job.name
        from = wish.from
        to = wish.to
        starts = backfill.items.count(where: \.verdict.isStart)
        for verdict in BackfillVerdict.allCases {
            counts[verdict.outcome.word] = backfill.items.count { $0.verdict == verdict }
        }
        items = backfill.items.map { Written(Item($0.instant, $0.verdict.outcome)) }
        next = backfill.next
        pause = backfill.pause.map(PauseView.init)
    }
}

extension BackfillVerdict {
    /// Stores keep verdicts by their numbers, and the API tells them by these words.
    fileprivate var outcome: BackfillView.Outcome {
        switch self {
        case .starts: .start
        case .startsAgain: .startAgain
        case .hasRun: .hasRun
        case .isUnderWay: .underWay
        case .isToCome: .toCome
        case .isUnknown: .unknown
        }
    }
}

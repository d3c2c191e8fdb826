internal import API
internal import JobList
internal import LockLease
internal import Manifests
internal import MemberAPI
internal import Operations
internal import Vocabulary

/// `POST /v1/jobs/{name}:backfill`, and the routes under `/v1/backfills`.
struct BackfillRoutes: RouteGroup {
    let master: MasterContext

    var routes: [Route] {
        Route(Endpoints.backfillJob, .to(.backfillJob)) { request in
            let options = try BackfillOptions(request.body)
            let isPlan = request.body.isDryRun || request.query.isDryRun
            let id = try request.call.requestID()
            let backfill = try await operations.backfills.backfill(
                request.path,
                options,
                expecting: try request.expectation(),
                as: caller(request),
                isPlan ? .dryRun : .change(id)
            )
            var view = BackfillView(backfill, of: options)
            view.isDryRun = isPlan
            if let job = await ifAvailable({ try await master.replica.record(backfill.job) }) {
                view.warnings = await master.overlapWarnings(
                    of: job.uid,
                    within: request.call.filter
                )
            }
            if backfill.mayRepeatBackfill {
                view.warnings.append(Reasons.warnings.backfillUnchecked())
            }
            return .json(view, status: isPlan ? 200 : 201)
        }
        Route(Endpoints.backfills, .role(.reader)) { request in
            let limit = request.query.limit ?? 20
            let (found, hasMore) = try await operations.backfills.list(
                of: request.query.job,
                limit: limit,
                as: caller(request)
            )
            let views = found.map { progress in
                modified(BackfillStatusView(progress, request.call.filter)) { $0.items = nil }
            }
            return Listing(truncating: views, to: limit, hasMore: hasMore)
        }
        Route(Endpoints.backfill, .role(.reader)) { request in
            BackfillStatusView(
                try await operations.backfills.backfill(request.path, as: caller(request)),
                request.call.filter
            )
        }
        Route(Endpoints.cancelBackfill, .to(.cancelStarts)) { request in
            BackfillStatusView(
                try await operations.backfills.cancelBackfill(request.path, as: caller(request)),
                request.call.filter
            )
        }
    }
}

extension BackfillView {
    fileprivate init(_ backfill: Backfill, of options: BackfillOptions) {
        self.init()
        job = backfill.job.name
        from = options.from
        to = options.to
        starts = backfill.items.count(where: \.verdict.isStart)
        for verdict in BackfillVerdict.allCases {
            counts[verdict.outcome.word] = backfill.items.count { $0.verdict == verdict }
        }
        items = backfill.items.map { Encoded(Item($0.scheduledTime, $0.verdict.outcome)) }
        next = backfill.next
        pause = backfill.pause.map(PauseView.init)
        id = backfill.id
        isSerial = backfill.isSerial
        pausedFollowers = backfill.pausedFollowers
        preconditions = backfill.preconditions
    }
}

extension BackfillStatusView {
    fileprivate init(_ progress: BackfillProgress, _ filter: AppFilter) {
        self.init()
        let record = progress.record
        id = record.id
        job = record.name.name
        author = record.author
        created = record.created
        from = progress.items.first?.scheduledTime ?? .epoch
        to = progress.items.last?.scheduledTime ?? .epoch
        isSerial = record.isSerial
        cancelledBy = record.cancelledBy
        total = progress.items.count
        for state in ItemState.allCases {
            counts[state.word] = progress.items.count { $0.state == state }
        }
        let isInProgress = count(of: .waiting) + count(of: .running) > 0
        let hasGaps = count(of: .failed) + count(of: .cut) + count(of: .notRun) > 0
        let outcome: State = hasGaps ? .failed : .succeeded
        let end = cancelledBy == nil ? outcome : .cancelled
        state = OpenEnum(isInProgress ? .running : end)
        items = progress.items.map { found in
            Item { item in
                item.scheduledTime = found.scheduledTime
                item.state = OpenEnum(found.state)
                let job = found.run?.name.name ?? found.pausedJob
                if let job, !filter.admits(job) { return }
                item.job = job
                item.run = found.run?.id
            }
        }
    }
}

extension BackfillVerdict {
    /// The API's name for what the backfill does with one scheduled time.
    fileprivate var outcome: BackfillView.Outcome {
        switch self {
        case .starts: .start
        case .startsAgain: .startAgain
        case .hasRun: .hasRun
        case .isInProgress: .underWay
        case .isUpcoming: .toCome
        case .isUnknown: .unknown
        }
    }
}

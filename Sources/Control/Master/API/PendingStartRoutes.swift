// Routes for pending starts, which wait for a run to end, for their time, or for a node.

internal import API
internal import JobIndex
internal import LockLease
internal import MemberAPI
internal import Operations
internal import Verdicts
internal import Vocabulary

/// `GET /v1/triggers`, and `DELETE` of one pending start or of all pending starts of a job.
struct PendingStartRoutes: RouteGroup {
    let master: MasterContext

    var routes: [Route] {
        Route(Endpoints.pendingStarts, .role(.reader), list)
        Route(Endpoints.cancelStarts, .to(.cancelStarts)) { request in
            let caller = caller(request)
            let expectation = try request.expectation()
            guard let limit = request.query.limit else {
                let all = try await operations.runs.cancelStarts(
                    of: request.path,
                    expecting: expectation,
                    as: caller
                )
                return view(of: all, left: 0)
            }
            let batch = try await operations.runs.cancelStarts(
                of: request.path,
                limit: limit,
                expecting: expectation,
                as: caller
            )
            return view(of: batch.cancelled, left: batch.left)
        }
        Route(Endpoints.cancelStart, .to(.cancelStarts)) { request in
            view(of: try await operations.runs.cancelStart(request.path, as: caller(request)))
        }
    }

    /// Lists a job's pending starts by scheduled time, or a tenant's by earliest start.
    private func list(
        _ request: APIRequest<Nothing, TriggersQuery, Nothing>
    ) async throws -> TriggerListing {
        let limit = request.query.limit ?? 100
        let found: PendingStartPage
        if let name = request.query.job {
            let key = ObjectKey(tenant: request.tenant, kind: .job, name: name)
            let job = try await master.editor.record(key).uid
            let all = try await master.store.pendingStarts(of: job)
            found = PendingStartPage(all, limit: limit)
        } else if request.call.filter.isLimited {
            let own = try await master.jobs(in: request.tenant, within: request.call.filter)
            // Only the counts per job are needed here, so no starts are requested.
            let waiting = try await master.store.startOutlook(perJob: 0).waitingJobs
            var all: [PendingStart] = []
            for job in own where waiting.contains(job.uid) {
                all += try await master.store.pendingStarts(of: job.uid)
            }
            found = PendingStartPage(all.sorted { $0.notBefore < $1.notBefore }, limit: limit)
        } else {
            let filter = PendingStartFilter.tenant(request.call.listedTenant)
            found = try await master.store.pendingStarts(filter, limit: limit)
        }
        let views = try await master.views(of: found.pendingStarts, for: caller(request))
        // The stores can list pending starts only from the beginning, so there is no cursor.
        return Listing(truncating: views, to: limit, hasMore: found.isCut)
    }

    private func view(of cancelled: [PendingStart], left: Int? = nil) -> CancelledView {
        let now = master.clock.now
        return CancelledView { view in
            view.items = cancelled.map { Encoded(TriggerView($0, waiting: $0.formerWait(at: now))) }
            view.left = left
        }
    }
}

extension MasterContext {
    /// A reader whose diagnoses name other jobs only if `caller` may see them all.
    func waitReader(for caller: Caller?) -> WaitReader {
        let namesJobs = caller.map { $0.app == nil } ?? false  // An app's token may not.
        return WaitReader(store: store, replica: replica, members: members, namesJobs: namesJobs)
    }

    /// The views of `starts`, each with what it waits for.
    func views(of starts: [PendingStart], for caller: Caller?) async throws -> [TriggerView] {
        let waits = try await waitReader(for: caller).waits(of: starts.map(\.key.job))
        return starts.map { start in
            let reason = waits[start.key.job]?.diagnosis(of: .start(start)).reason
            return TriggerView(start, waiting: reason ?? start.formerWait(at: clock.now))
        }
    }

    /// Why the timers of `job` wait now, or the error that kept this master from finding out.
    ///
    /// For a time `later`, only a pause is known. `build` is that of one timer in question.
    func wait(ofTimersOf job: ObjectKey, at later: Instant?, build: Int) async -> Reason? {
        do {
            guard let record = try await replica.object(job), let job = record.validJob else {
                return nil
            }
            if let later { return job.isPaused(at: later) ? Reasons.waits.awaitsResume() : nil }
            return try await waitReader(for: nil).waits(of: record, job)?
                .diagnosis(of: .timers(since: clock.now, build: build)).reason
        } catch { return error.problem.reason }
    }
}

extension TriggerView {
    init(_ pendingStart: PendingStart, waiting reason: Reason) {
        self.init()
        id = pendingStart.id.rawValue
        job = pendingStart.name.name
        tenant = pendingStart.name.tenant
        scheduledTime = pendingStart.key.scheduledTime
        attempt = pendingStart.key.attempt
        origin = CauseView(pendingStart.cause)
        notBefore = pendingStart.notBefore
        wait = reason
        waits = reason.text
    }
}

extension Listing where More == TruncationView {
    /// Creates a listing without a cursor from as many `views` as fit.
    ///
    /// `hasMore` says whether items exist besides `views`.
    init(truncating views: [Item], to limit: Int, hasMore: Bool) {
        var page = ListPage<Encoded<Item>>(limit: limit)
        for view in views {
            guard page.add(view, cursor: "") else { break }
        }
        page.next = nil
        let isCut = hasMore || page.items.count < views.count
        self.init(page, more: TruncationView { $0.hasMore = isCut })
    }
}

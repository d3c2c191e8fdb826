// Routes for triggers: pending starts that wait for a run to end, for their time, or for a node.

internal import API
internal import LockLease
internal import MemberAPI
internal import Operations
internal import Verdicts
internal import Vocabulary

/// `GET /v1/triggers`, and `DELETE` of one trigger or of all triggers of a job.
struct TriggerRoutes: RouteGroup {
    let master: MasterContext

    var routes: [Route] {
        Route(Endpoints.triggers, .role(.reader), list)
        Route(Endpoints.cancelTriggers, .to(.cancelStarts)) { request in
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
        Route(Endpoints.cancelTrigger, .to(.cancelStarts)) { request in
            view(of: try await operations.runs.cancelStart(request.path, as: caller(request)))
        }
    }

    /// Lists a job's triggers by scheduled time, or a tenant's by earliest start.
    private func list(
        _ request: APIRequest<Nothing, TriggersQuery, Nothing>
    ) async throws(Problem) -> TriggerListing {
        let limit = request.query.limit ?? 100
        let found: [Trigger]
        if let name = request.query.job {
            let key = ObjectKey(tenant: request.tenant, kind: .job, name: name)
            let job = try await master.editor.record(key).uid
            found = try await master.withStore { try await $0.waitingTriggers(of: job) }
        } else {
            let tenant = request.call.listedTenant
            found = try await master.withStore {
                try await $0.waitingTriggers(in: tenant, limit: limit + 1)
            }
        }
        let due = try await master.withStore {
            Set(try await $0.dueTriggers(perJob: .max).map(\.id))
        }
        let now = master.clock.now
        var page = ListPage<Encoded<TriggerView>>(limit: limit)
        var finder = BlockerFinder(master)
        for trigger in found {
            let view = try await finder.view(
                of: trigger,
                isDue: due.contains(trigger.id),
                at: now
            )
            guard page.add(view, cursor: "") else { break }
        }
        // The stores can list triggers only from the beginning, so there is no cursor.
        page.next = nil
        return Listing(page, more: TruncationView { $0.hasMore = page.items.count < found.count })
    }

    private func view(of cancelled: [Trigger], left: Int? = nil) -> CancelledView {
        let now = master.clock.now
        return CancelledView { view in
            view.items = cancelled.map { Encoded(TriggerView($0, waiting: $0.waitReason(at: now))) }
            view.left = left
        }
    }
}

extension BlockerFinder {
    init(_ master: MasterContext) {
        self.init(
            store: master.store,
            replica: master.replica,
            editor: master.editor,
            members: master.members
        )
    }

    /// The view of `trigger` with what it waits for; `isDue` says if the store would allow a claim.
    mutating func view(
        of trigger: Trigger,
        isDue: Bool,
        at now: Instant
    ) async throws(Problem) -> TriggerView {
        var isDue = isDue
        if !isDue { isDue = try await isNextInLine(trigger) }
        let blocker = isDue ? try await blocker(of: trigger.name) : nil
        let isPaused = try await job(trigger.name)?.job.isPaused(at: now) == true
        let wait = trigger.waitReason(at: now, isDue: isDue, isPaused: isPaused, blocker: blocker)
        return TriggerView(trigger, waiting: wait)
    }
}

extension TriggerView {
    init(_ trigger: Trigger, waiting reason: Reason) {
        self.init()
        id = trigger.id.rawValue
        job = trigger.name.name
        tenant = trigger.name.tenant
        scheduledTime = trigger.key.scheduledTime
        attempt = trigger.key.attempt
        origin = CauseView(trigger.cause)
        notBefore = trigger.notBefore
        wait = reason
        waits = reason.text
    }
}

internal import API
internal import HTTPService
internal import LockLease
package import Gossip
internal import LogSink
package import Operations
internal import Manifests
internal import Platform
internal import Sealing
package import Vocabulary

/// The routes under `/v1/jobs/{name}/timers`, and `/hooks`, which masters and nodes both serve.
package struct TimerRoutes: Sendable {
    /// The approximate size of a stored timer without its data, which bounds a filtered listing.
    private static let recordBytes = 200
    /// The timer data that is read for one page of a list, including the payloads that it omits.
    private static let listReadBytes = 16 << 20

    let operations: Operations
    private let logs: LogProxy
    private let member: NodeName
    private let members: @Sendable () -> [Member]
    private let wait: @Sendable (ObjectKey, Instant?, Int) async -> Reason?

    /// `wait` takes a job, a future time or `nil` for now, and the build that has set a timer; it
    /// returns what blocks the job's timers on all nodes, as far as `member` can tell.
    package init(
        _ operations: Operations,
        logs: LogProxy,
        at member: NodeName,
        among members: @escaping @Sendable () -> [Member],
        wait: @escaping @Sendable (ObjectKey, Instant?, Int) async -> Reason? = { _, _, _ in nil }
    ) {
        self.operations = operations
        self.logs = logs
        self.member = member
        self.members = members
        self.wait = wait
    }

    package var routes: [Route] {
        let access = Access.roleOrApp(Permission.changeTimers.role)
        return [
            Route(Endpoints.setTimer, access) { request in
                let view = try await change(.set, request.path, request.call, request.body)
                return .json(view, status: view.result.known == .created ? 201 : 200)
            },
            Route(Endpoints.cancelTimer, access) { try await change(.cancel, $0.path, $0.call) },
            Route(Endpoints.retryTimer, access) { try await change(.retry, $0.path, $0.call) },
            Route(Endpoints.moveTimer, access) { request in
                try await change(.move, request.path, request.call, request.body.request)
            },
            Route(Endpoints.rerunTimer, access) { try await change(.rerun, $0.path, $0.call) },
            Route(Endpoints.changeTimers, access) { request in
                let items = try await change(request.body.items, of: request.path, request.call)
                return TimerBatchView { $0.items = items }
            },
            Route(Endpoints.timer, .roleOrApp(.reader), show),
            Route(Endpoints.timers, .roleOrApp(.reader), list),
            Route(Endpoints.deliveries, .roleOrApp(.reader), listDeliveries),
            Route(Endpoints.hook, .open, replying: receiveWebhook),
        ]
    }

    func caller(_ call: Call) -> Caller {
        call.principal.caller(in: call.tenant, from: call.request.peer, at: member)
    }

    private func change(
        _ items: [TimerItem],
        of job: String,
        _ call: Call
    ) async throws -> [TimerChangeView] {
        let idempotencyHash = call.idempotencyKey.map { key in
            Hashing.digest(Array(key.utf8) + [0] + call.request.body).low
        }
        // The header is optional, but one that is malformed is refused.
        guard let builds = call.request.header(AppBuilds.header).map(AppBuilds.init) ?? AppBuilds()
        else { throw Problems.timers.buildHeaderInvalid() }
        let outcomes = try await operations.timers.changeTimers(
            of: job,
            items,
            as: caller(call),
            requestToken: idempotencyHash,
            link: call.request.header(TraceContext.header).flatMap(TraceContext.init(traceparent:)),
            builds: builds
        )
        return zip(outcomes, items).map { outcome, item in
            var view = TimerChangeView(outcome, key: item.key ?? outcome.timer?.id.key.text ?? "")
            view.warnings = overlapWarnings(after: outcome, of: job)
            if [.retry, .rerun].contains(item.operation.known), let refusal = outcome.timer?.refusal
            {
                view.warnings.append(refusal.explanation)
            }
            if isCompacted(item, in: outcome) {
                view.warnings.append(Reasons.warnings.payloadCompacted())
            }
            return view
        }
    }

    /// Whether the payload of `item` was too large as sent, and was stored in compact form.
    private func isCompacted(_ item: TimerItem, in outcome: TimerResponse) -> Bool {
        guard outcome.result != .kept, case .verbatim(let sent)? = item.request.payload,
            var data = (outcome.timer?.next ?? outcome.timer?.plan)?.data
        else { return false }
        data.payload = sent
        return data.byteCount > TimerData.byteLimit
    }

    /// Warns if the timer's last run may still be alive when the next one begins.
    private func overlapWarnings(after outcome: TimerResponse, of job: String) -> [Reason] {
        guard outcome.result == .replaced || outcome.result == .retried,
            let last = outcome.timer?.attempts.last
        else { return [] }
        let mayBeAlive =
            last.state.isOpen
            ? members().contains { $0.name == last.node && $0.mayBeCutOff }
            : last.state == .lost && last.ending.unconfirmedEnd != nil
        return mayBeAlive ? [Reasons.warnings.lostRunMayBeAlive(last.run, job, last.node)] : []
    }

    /// Applies a single change, and throws if it could not be carried out.
    private func change(
        _ operation: TimerItem.Operation,
        _ path: TimerPath,
        _ call: Call,
        _ request: TimerRequest = TimerRequest()
    ) async throws -> TimerChangeView {
        let item = TimerItem(operation, path.key, request)
        let view: TimerChangeView
        do {
            view = try await change([item], of: path.job, call)[0]
        } catch { throw error.problem.rebased(from: "#/items/0", to: "#") }
        let refusals = Problems.timers
        switch view.result.known {
        case .started:
            let refusal =
                view.run.map { refusals.timerStarted(path.key, $0) }
                ?? refusals.timerMayHaveStarted(path.key)
            throw refusal.with(extra: view.value.object ?? [:])
        case .nothingToRetry:
            throw view.state.map { refusals.timerNotFailed(path.key, $0.text) }
                ?? refusals.noSuchTimer(path.job, path.key)
        case .wrongState:
            guard let state = view.state, !view.isUnknown else {
                throw refusals.noSuchTimer(path.job, path.key)
            }
            let refusal = operation == .move ? refusals.timerNotWaiting : refusals.timerNotFinished
            throw refusal(path.key, state.text)
        case .refused:
            throw view.warnings.last.map { refusals.deliveryNotStarted($0) }
                ?? refusals.noSuchTimer(path.job, path.key)
        case .overQuota: throw refusals.tooManyTimers(call.tenant)
        case .created, .replaced, .kept, .cancelled, .retried, .moved, nil: return view
        }
    }

    private func show(
        _ request: APIRequest<TimerPath, Nothing, Nothing>
    ) async throws -> TimerView {
        let caller = caller(request.call)
        let path = request.path
        let timer = try await operations.timers.timer(path.key, of: path.job, as: caller)
        let now = SystemClock.wall
        let key = ObjectKey(tenant: caller.tenant, kind: .job, name: path.job)
        let futureTime = timer.at > now ? timer.at : nil
        var obstacle = timer.state == .waiting ? await wait(key, futureTime, timer.plan.build) : nil
        // What is ahead of a timer now says little about when it is due.
        if futureTime == nil,
            let other = try await operations.timers.timer(aheadOf: timer, of: path.job, as: caller)
        {
            obstacle = other.obstacleInGroup(at: now, wait: obstacle)
        }
        var view = TimerView(timer, of: path.job, at: now, wait: obstacle)
        view.runs = timer.attempts.map { RunView(timer.record(of: $0)) }
        if timer.state == .running, let run = timer.run,
            let progress = await logs.facts(of: timer.record(of: run))?.progress
        {
            view.progress = RunView.Progress(percent: progress.percent, text: progress.text)
        }
        return view
    }

    private func list(
        _ request: APIRequest<String, TimersQuery, Nothing>
    ) async throws -> TimerListing {
        let key = ObjectKey(tenant: request.call.tenant, kind: .job, name: request.path)
        let job = try await operations.timers.jobOfTimers(key.name, as: caller(request.call))
        let counts = try await operations.editor.timerSummary().jobs[job]?.counts ?? [:]
        let resumed = try request.query.page.cursor.map(TimerCursor.init)
        let wanted = request.query.state?.known
        let now = SystemClock.wall
        let limit = request.query.page.limit ?? 100
        var page = ListPage<Encoded<TimerView>>(limit: limit)
        let query = request.query
        var budget = ByteBudget(Self.listReadBytes)
        // The states are read in turn, so a timer that changes meanwhile could be met twice.
        var seen = Set<TimerKey>()
        // A state's timers are ordered by time, so reading can begin just before `since`.
        let beforeSince = query.since.map {
            TimerPosition(at: $0 - .milliseconds(1), keyHash: TimerHash(0))
        }
        var states = TimerCursor.order[...]
        if let resumed { states = states.drop(while: { $0 != resumed.state }) }
        for state in states where wanted.isNil(or: state) {
            guard page.next == nil else { break }  // The page is full.
            // The `reason` filter matches failures, and done or cancelled timers have none.
            if query.reason != nil, state == .done || state == .cancelled { continue }
            let isFiltered = query.reason != nil || query.prefix != nil || query.group != nil
            try await operations.timers.readTimers(
                of: job,
                state,
                after: resumed?.state == state ? resumed?.position : beforeSince,
                expecting: isFiltered ? .max : limit
            ) { timer in
                guard timer.at <= (query.until ?? .endOfTime) else { return false }
                let cursor = TimerCursor(timer).text
                guard budget.spend(timer.plan.data.byteCount) else { return page.end() }
                if query.selects(timer), seen.insert(timer.id.key).inserted {
                    let view = TimerView(listing: timer, of: key.name, at: now)
                    return page.add(view, cursor: cursor)
                }
                let skippedBytes = Self.recordBytes + timer.plan.data.byteCount
                return page.skip(bytes: skippedBytes, cursor: cursor)
            }
        }
        var more = TimerCounts()
        for state in TimerState.allCases { more.counts[state.word] = counts[state] ?? 0 }
        return Listing(page, more: more)
    }
}

private struct TimerCursor {
    /// The listing order: timers that need attention first, finished ones last.
    static let order: [TimerState] =
        [.failed, .running, .waiting] + TimerState.allCases.filter(\.isSettled)

    let state: TimerState
    let position: TimerPosition

    init(_ timer: TimerRecord) {
        state = timer.state
        position = timer.position
    }

    init(_ text: String) throws {
        let numbers = text.split(separator: ".").compactMap { Int64($0) }
        guard numbers.count == 3, let state = TimerState(code: numbers[0]) else {
            throw Problem.invalidCursor(text)
        }
        self.state = state
        position = TimerPosition(
            at: Instant(unixMilliseconds: numbers[1]),
            keyHash: TimerHash(numbers[2])
        )
    }

    var text: String {
        "\(state.code).\(position.at.unixMilliseconds).\(position.keyHash.rawValue)"
    }
}

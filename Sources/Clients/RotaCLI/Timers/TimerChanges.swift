import API
internal import CommandTable
internal import Vocabulary

/// Cancels, retries, starts or reruns the timers that are named, or all that pass the filters.
///
/// Restoring a backup marks overdue timers as failed. They may have run since, so retrying them
/// needs confirmation.
struct TimerChanges: CommandHandler {
    /// What a command does, and to timers in which states.
    struct Action {
        static let cancel = Self(
            operation: .cancel,
            states: [.waiting, .failed, .expired],
            verb: "Cancel",
            outcome: "cancelled"
        )
        static let retry = Self(
            operation: .retry,
            states: [.failed, .expired],
            verb: "Retry",
            outcome: "will be tried again"
        )
        static let start = Self(
            operation: .move,
            states: [.waiting],
            verb: "Start",
            outcome: "will start now"
        )
        static let rerun = Self(
            operation: .rerun,
            states: [.done],
            verb: "Rerun",
            outcome: "will run again"
        )

        let operation: TimerItem.Operation
        let states: [TimerState]
        let verb: String
        let outcome: String

        /// Returns the entry of a batch request that applies this action to `timer`.
        fileprivate func item(for timer: TimerView) -> TimerItem {
            let request = operation == .move ? moveToNow.request : TimerRequest()
            var item = TimerItem(operation, timer.key, request)
            // An application may set a failed timer anew before the user has confirmed, so require
            // the state to be unchanged. A master that sends no reasons cannot check that.
            if timer.reason != nil, timer.state != .waiting { item.expectedState = timer.state }
            return item
        }

        var options: [Option] {
            [Option.state("\(verb) all timers in this state", among: states.map(\.word))]
                + TimerFilters.options + [RotaTable.confirmed]
        }
    }

    /// The timers that have passed the filters.
    private struct Selection {
        var items: [TimerItem] = []
        /// The changes to further timers, which may have run before a restore.
        var mayHaveRun: [TimerItem] = []
        var counts: [TimerState: Int] = [:]
    }

    static let keys = Argument(
        "KEY",
        "The timers' keys; or select timers with --state and the other filters",
        count: .any
    )
    /// Makes a timer due immediately, which is how `timer start` works.
    private static let moveToNow = TimerMove { $0.delay = .zero }

    let session: Session

    func cancel() async throws(Failure) { try await perform(.cancel) }
    func retry() async throws(Failure) { try await perform(.retry) }
    func start() async throws(Failure) { try await perform(.start) }
    func rerun() async throws(Failure) { try await perform(.rerun) }

    private func perform(_ action: Action) async throws(Failure) {
        let keys = given.values(Self.keys)
        let query = try TimerFilters.query(in: session)
        let hasFilter = (TimerFilters.options + [Timers.state]).contains(where: given.has)
        let hasKeys = !keys.isEmpty
        guard hasKeys != hasFilter else {
            throw .usage(
                "Select timers either by their keys, or with --state, --reason or another filter"
            )
        }
        if hasKeys { return try await perform(action, onEach: keys) }
        if action.operation == .rerun, query.reason != nil {
            throw .usage(
                "Timers that are done have no --reason. For failed ones, use rota timer retry"
            )
        }
        let selectsWaiting = query.state.map { $0 == .waiting } ?? action.states.contains(.waiting)
        if selectsWaiting, query.since != nil, query.until == nil, query.reason == nil {
            throw .usage(
                "--since alone would select every timer that is due in the future. Add --until now"
            )
        }
        let found = try await select(by: query, for: action)
        let counts = action.states.compactMap { found.counts[$0]?.counted("\($0.word) timer") }
        if !counts.isEmpty {
            let timers = [
                counts.joined(separator: " and "), "of job/\(given.job)",
                query.since.map { "from \(times.withWeekday($0))" },
                query.until.map { "until \(times.withWeekday($0))" },
            ].compactMap(\.self).joined(separator: " ")
            // Scripts retry without --yes, so a retry only announces its size.
            if action.operation == .retry || given.has(RotaTable.confirmed) {
                session.printNote("Selected \(timers)")
            } else {
                try session.confirm("\(action.verb) \(timers)")
            }
        }
        // If the user declines the uncertain timers, the others are still changed.
        var refusal: Failure?
        do throws(Failure) { try confirmRetry(ofUncertain: found.mayHaveRun.count) } catch {
            refusal = error
        }
        try await perform(action, onAll: found.items + (refusal == nil ? found.mayHaveRun : []))
        if let refusal { throw refusal }
    }

    private func confirmRetry(ofUncertain count: Int) throws(Failure) {
        guard count > 0 else { return }
        try session.confirm(
            "Retry \(count.counted("timer")) that may already have run before a restore or upgrade"
        )
    }

    /// Reads all keys before anything is changed, so that exactly the announced timers are changed.
    private func select(
        by filters: TimersQuery,
        for action: Action
    ) async throws(Failure) -> Selection {
        var query = filters
        var found = Selection()
        defer { session.clearProgress() }
        for state in query.state?.known.map({ [$0] }) ?? action.states {
            query.state = OpenEnum(state)
            let request = Endpoints.timers(given.job, query: query)
            var cursor: String?
            // Stop at the state's initial size, so that the search ends even if more timers arrive.
            var total: Int?
            repeat {
                let page = try await api.get(
                    request.adding(PageQuery(limit: PageLimits.items, cursor: cursor))
                )
                total = total ?? page.more.counts[state.word]
                for timer in page.items {
                    found.counts[state, default: 0] += 1
                    let item = action.item(for: timer.content)
                    if timer.content.isUncertain, action.operation == .retry {
                        found.mayHaveRun.append(item)
                    } else {
                        found.items.append(item)
                    }
                }
                session.showProgress("\(found.items.count) found")
                cursor = page.next
            } while cursor != nil && found.counts[state, default: 0] < (total ?? 0)
        }
        return found
    }

    /// Sends `items` as one batch, or in halves if their timers are too large for one commit.
    private func send(_ items: [TimerItem]) async throws(Failure) -> [TimerChangeView] {
        let request = Endpoints.changeTimers(
            given.job,
            body: TimerBatchRequest { $0.items = items }
        )
        do throws(Failure) {
            return try await api.changeOnce(request).response.items
        } catch {
            guard error.response?.count("status") == 413, items.count > 1 else { throw error }
        }
        let first = try await send(Array(items.prefix(items.count / 2)))
        let second = try await send(Array(items.dropFirst(items.count / 2)))
        return first + second
    }

    /// Sends `items` in batches, and prints how many timers were changed.
    private func perform(_ action: Action, onAll items: [TimerItem]) async throws(Failure) {
        var results: [String: Int] = [:]
        var warned: Set<Reason> = []
        for batch in items.slices(ofAtMost: TimerBatchRequest.limit) {
            for item in try await send(Array(batch)) {
                results[item.result.text, default: 0] += 1
                for warning in item.warnings where warned.insert(warning).inserted {
                    session.warn(warning.text.sanitized)
                }
            }
            session.showProgress("\(results.values.reduce(0, +)) of \(items.count)")
        }
        session.clearProgress()
        let unchanged = [TimerChangeView.Result.nothingToRetry, .wrongState, .overQuota, .refused]
            .compactMap { results[$0.word] }.reduce(0, +)
        let duplicates = results[TimerChangeView.Result.kept.word] ?? 0
        let summary = [
            "\((items.count - unchanged - duplicates).counted("timer")) \(action.outcome)",
            results[TimerChangeView.Result.started.word].map {
                "\($0) of them had already started and will not be retried"
            },
            duplicates > 0 ? "\(duplicates) had already been delivered again" : nil,
            unchanged > 0 ? "\(unchanged) could not be changed" : nil,
        ].compactMap(\.self).joined(separator: "; ")
        session.report(summary, object: ["counts": .object(results.mapValues(Value.of))], as: [])
        guard let refused = results[TimerChangeView.Result.refused.word] else { return }
        throw Failure(
            .conflict,
            "The job still cannot use \(refused.counted("webhook request"))",
            next: "rota timer list \(given.job) --reason refused"
        )
    }

    /// Changes the timers one by one; the last conflict is thrown at the end, and others printed.
    private func perform(_ action: Action, onEach keys: [String]) async throws(Failure) {
        let paths = try keys.map { key throws(Failure) in
            try TimerPath(checking: key, of: given.job)
        }
        var report = ChangeReport(of: keys.count, session)
        defer { report.finish() }
        var refusal: Failure?
        for path in paths {
            do throws(Failure) {
                let view = try await send(action.operation, to: path)
                for warning in view.warnings { session.warn(warning.text.sanitized) }
                // Cancelling an unknown key succeeds, and blocks a timer that is set later.
                let cancelled =
                    view.due == nil
                    ? "does not exist; its key is now blocked, so setting it needs --replace"
                    : "is cancelled, and will never start"
                let outcome =
                    view.result.known == .kept ? "had already been delivered again" : action.outcome
                let summary = action.operation == .cancel ? cancelled : outcome
                report.add(
                    "timer \(path.key.sanitized) \(summary)",
                    object: view.value,
                    as: path.key
                )
            } catch  where error.code == .conflict {
                if let refusal { session.warn(refusal.detail.sanitized) }
                refusal = error
            }
        }
        if let refusal { throw refusal }
    }

    private func send(
        _ operation: TimerItem.Operation,
        to path: TimerPath
    ) async throws(Failure) -> TimerChangeView {
        switch operation {
        case .set: preconditionFailure("no action sets timers")
        case .cancel: return try await api.change(Endpoints.cancelTimer(path)).response.content
        case .move:
            return try await api.changeOnce(Endpoints.moveTimer(path, body: Self.moveToNow))
                .response
                .content
        case .rerun: return try await api.changeOnce(Endpoints.rerunTimer(path)).response.content
        case .retry:
            if try await api.get(Endpoints.timer(path)).content.isUncertain {
                try confirmRetry(ofUncertain: 1)
            }
            return try await api.changeOnce(Endpoints.retryTimer(path)).response.content
        }
    }
}

extension TimerView {
    /// Whether the timer may have run before a restore; release 0.3.0 sends only a reason code.
    fileprivate var isUncertain: Bool {
        mayHaveRun || (state == .failed && reasons.contains { $0.code == "timer-in-doubt" })
    }
}

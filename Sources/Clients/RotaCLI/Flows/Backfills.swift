// Commands that list, follow and cancel backfills, which run a job for past scheduled times.

internal import API
internal import CommandTable
internal import Vocabulary

struct Backfills: CommandHandler {
    static let id = Noun.backfill.argument("The backfill's id, as shown by backfill list")
    static let job = Noun.job.option("List only this job's backfills")
    static let wait = Option.flag(
        "wait",
        "Wait until the backfill finishes; exit 6 if it does not succeed"
    )

    private typealias Status = BackfillStatusView

    private static let pollInterval = Duration.milliseconds(500)
    /// The maximum number of scheduled times in human-readable output.
    private static let shownLimit = 100

    let session: Session

    func list() async throws(Failure) {
        var query = TriggersQuery()
        query.job = given.text(Self.job)
        query.limit = given.number(RotaTable.limit).map { min($0, PageLimits.items) }
        let page = try await api.get(Endpoints.backfills(query: query))
        try session.list(
            page.items,
            in: columns(times.relative),
            ifEmpty: "There are no backfills."
        )
        if page.more.hasMore {
            session.printNote("Older backfills are not shown; raise --limit to list more.")
        }
    }

    func show() async throws(Failure) -> ExitCode {
        let id = given.value(Self.id)
        guard !given.has(Self.wait) else { return try await follow(id) }
        print(try await api.get(Endpoints.backfill(id)))
        return .done
    }

    func cancel() async throws(Failure) {
        let id = given.value(Self.id)
        let before = try await api.get(Endpoints.backfill(id))
        let waiting = before.content.count(of: .waiting).counted("scheduled time")
        try session.confirm(
            "Cancel \(before.title) of job/\(before.job), with \(waiting) still waiting"
        )
        let after = try await api.change(Endpoints.cancelBackfill(id)).response
        let running = after.content.count(of: .running)
        let rest = running == 0 ? "" : "; still running: \(running.counted("scheduled time"))"
        let outcome = after.cancelledBy == nil ? "has nothing left to cancel" : "is cancelled"
        session.report("\(after.title) \(outcome)\(rest)", after)
    }

    /// Polls a backfill until it finishes, then prints it.
    func follow(_ id: String) async throws(Failure) -> ExitCode {
        let deadline = session.deadline()
        var poller = RetryingPoller(session, deadline)
        defer { session.clearProgress() }
        while true {
            if let status = try await poller.get(Endpoints.backfill(id)) {
                guard status.state == .running else {
                    session.clearProgress()
                    print(status)
                    return status.state == .succeeded ? .done : .runFailed
                }
                session.showProgress(status.content.progress)
            }
            try await poller.pause(
                Self.pollInterval,
                while: "the backfill continues: rota backfill show \(id)"
            )
        }
    }

    private func columns(_ time: @escaping TimeText.Formatter) -> [ListColumn<Status>] {
        [
            ListColumn(.fixed("BACKFILL")) { $0.id }, ListColumn(.elastic("JOB")) { $0.job },
            ListColumn(.fixed("STATE").of(Status.State.words)) { $0.state.cell },
            ListColumn(.fixed("FROM")) { time($0.from) }, ListColumn(.fixed("TO")) { time($0.to) },
            ListColumn(.fixed("BY")) { $0.author },
            ListColumn(.elastic("PROGRESS")) { $0.progress },
        ]
    }

    private func print(_ status: Encoded<Status>) {
        var facts = FactSheet(columns(times.withWeekday), of: status.content)
        facts.add("order", status.isSerial ? "one scheduled time after another" : nil)
        facts.add("cancelled", status.cancelledBy.map { "by \($0)" })
        session.print(status.value, as: status.title, facts: facts)
        guard format.isForPeople, let all = status.items else { return }
        // If there are too many to show, those that succeeded are left out first.
        let items = all.count > Self.shownLimit ? all.filter { $0.state != .succeeded } : all
        guard !items.isEmpty else { return }
        let columns: [ListColumn<Status.Item>] = [
            ListColumn(.fixed("DUE")) { times.iso($0.scheduledTime) },
            ListColumn(.fixed("STATE")) { $0.state.cell }, ListColumn(.elastic("JOB")) { $0.job },
            ListColumn(.fixed("RUN")) { $0.run?.text },
        ]
        session.print("\n")
        session.print(TextTable(columns, of: Array(items.prefix(Self.shownLimit))))
        if all.count > Self.shownLimit {
            session.printNote("Not all scheduled times are listed; use -o json to see them all.")
        }
    }
}

extension BackfillStatusView: Titled {
    var title: String { "backfill/\(id)" }

    /// A progress summary, such as `12 of 30 succeeded, 1 running, 17 waiting`.
    fileprivate var progress: String {
        let others = ItemState.allCases.reversed().filter {
            $0 != .succeeded && count(of: $0) > 0
        }
        let good = "\(count(of: .succeeded)) of \(total) \(ItemState.succeeded.word)"
        return ([good] + others.map { "\(count(of: $0)) \($0.word)" }).joined(separator: ", ")
    }
}

// Shows what became of a job's scheduled times, including those without a run.

internal import API
internal import CommandTable
internal import Vocabulary

/// Implements `rota run list --times`, and the history in `rota job show`.
struct ScheduledTimes: CommandHandler {
    static let option = Option.flag(
        "times",
        "List one job's scheduled times, including skipped and missed ones"
    )
    /// The most lines of history in `rota job show`.
    private static let recentLimit = 10

    let session: Session

    func list() async throws(Failure) {
        let jobs = try await RunReading.selectedJobs(session)
        let others = [RunReading.states, RunReading.failed, RunReading.nodes, RunReading.eachShard]
        guard jobs.count == 1, !others.contains(where: given.has) else {
            throw .usage(
                "--times needs one --job, and cannot be combined with --state, --failed, --node "
                    + "or --parts. To select an outcome, add --filter outcome:skipped"
            )
        }
        let limit = given.number(RotaTable.limit) ?? RotaTable.defaultLimit
        let isWanted = try session.filter { table($0) }
        let from = try RunReading(session: session).startTime()
        var query = HistoryQuery()
        query.to = try session.time(RunReading.end, from: from)
        var found: [Encoded<HistoryEntryView>] = []
        while found.count < limit {
            let page = try await api.get(Endpoints.jobHistory(jobs[0], query: query))
            let recent = page.items.filter { $0.at >= (from ?? .startOfTime) }
            found += recent.filter { $0.kind == .time && isWanted?($0.content) != false }
            let hasPassedStart = recent.count < page.items.count
            guard let next = page.next, next != query.page.cursor, !hasPassedStart else { break }
            query.page = PageQuery(limit: nil, cursor: next)
        }
        session.print(
            Array(found.prefix(limit)),
            as: { "time/\($0.at)" },
            ifEmpty:
                "There are no such scheduled times. For timers, use: rota timer list \(jobs[0])",
            table: { table($0) }
        )
        if found.count >= limit, format.isForPeople {
            session.printNote("These are the newest \(limit). For more, use --limit or --to.")
        }
    }

    /// The newest page of the job's history, which is empty after a warning if it cannot be read.
    ///
    /// Returns `nil` for a master before release 0.4.0, which has no such route.
    func newestPage(of job: String) async -> JobHistoryView? {
        do throws(Failure) {
            return try await api.get(Endpoints.jobHistory(job, query: HistoryQuery())).content
        } catch {
            guard error.code != .notFound else { return nil }
            session.warn("The job's history could not be read: \(error.detail)")
            return JobHistoryView()
        }
    }

    /// Prints the first entries of `page`, with one line for each series of similar ones.
    func printRecent(_ page: JobHistoryView) {
        var lines: [HistoryEntryView] = []
        // Entries are newest first; one that `continues` a series is merged into its line.
        for entry in page.items.map(\.content) {
            guard entry.continues, let last = lines.indices.last,
                lines[last].failureState == entry.failureState
            else {
                lines.append(entry)
                continue
            }
            lines[last].count &+= entry.count
            lines[last].first = entry.first ?? entry.at
            if entry.isCountCapped { lines[last].isCountCapped = true }
        }
        guard !lines.isEmpty else { return }
        // The oldest series may go on in the next page.
        if page.next != nil, page.items.last?.continues == true {
            lines[lines.count - 1].isCountCapped = true
        }
        session.print("\n")
        session.print(table(Array(lines.prefix(Self.recentLimit))))
    }

    /// Points to a recent time that went wrong, unless the explained `time` went wrong itself.
    func printEarlierProblem(of job: String, before time: Instant) async {
        let entries = await newestPage(of: job)?.items.map(\.content) ?? []
        let recent = entries.filter { $0.kind == .time && $0.at <= time }.prefix(Self.recentLimit)
        let problems = recent.filter { [.failed, .skipped, .missed].contains($0.outcome?.known) }
        guard let newest = problems.first, newest.at < time else { return }
        func count(_ entries: some Collection<HistoryEntryView>) -> String {
            (entries.contains(where: \.isCountCapped) ? "at least " : "")
                + "\(entries.map(\.count).reduce(0, &+))"
        }
        let counts = [HistoryEntryView.Outcome.failed, .missed, .skipped].compactMap { outcome in
            let found = problems.filter { $0.outcome?.known == outcome }
            return found.isEmpty ? nil : "\(count(found)) \(outcome.word)"
        }
        let worst = problems.first { $0.outcome?.known == .failed } ?? newest
        let command = "rota why \(job) --at \(worst.at)".inTenant(given.text(GlobalOption.tenant))
        let line =
            "\(counts.joined(separator: ", ")) among the last \(count(recent)) scheduled times"
        session.printWrapped("earlier   \(line); see \(command)".sanitized + "\n", indent: 10)
    }

    private func table(_ entries: [HistoryEntryView]) -> TextTable {
        let columns: [ListColumn<HistoryEntryView>] = [
            ListColumn(.fixed("TIME")) { Cell(times.absolute($0.at)) },
            ListColumn(.fixed("OUTCOME")) {
                $0.failureState?.cell ?? $0.outcome?.cell ?? StateSign.other.cell($0.kind.text)
            },
            ListColumn(.fixed("COUNT")) {
                Cell($0.count == 0 ? "-" : "\($0.count)" + ($0.isCountCapped ? "+" : ""))
            },
            ListColumn(.fixed("SINCE")) { Cell($0.first.map { times.absolute($0) } ?? "-") },
            ListColumn(.elastic("DETAILS")) { Cell($0.details) },
        ]
        let run = ListColumn<HistoryEntryView>(.fixed("RUN")) { Cell($0.run?.text ?? "-") }
        return TextTable(format == .wide ? columns + [run] : columns, of: entries)
    }
}

extension HistoryEntryView {
    private var decidingRun: RunView? { runs.first { $0.id == run } }

    /// Whether the run of a failed time failed, timed out or was lost.
    fileprivate var failureState: OpenEnum<RunState>? {
        guard outcome?.known == .failed, let state = decidingRun?.state else { return nil }
        guard let known = state.known, RunState.failures.contains(known) else { return nil }
        return state
    }

    fileprivate var details: String {
        let hasFailed = outcome?.known == .failed
        let isSharded = decidingRun?.shards != nil
        let failedShard = hasFailed && isSharded ? decidingRun?.shard : nil
        // Shards run on many nodes, so only that of a failed one is named.
        let namesNode = hasFailed || !isSharded
        let node = decidingRun.flatMap { namesNode && !$0.node.text.isEmpty ? $0.node.text : nil }
        // A log ends with the reason for a stop, which need not be shown twice.
        let lastLine = (decidingRun?.lastLine?.withoutColours).flatMap {
            reasonText?.hasPrefix($0) == true ? nil : $0
        }
        let parts: [String?] = [
            author.map { version == 1 && kind == .edit ? "created by \($0)" : "by \($0)" },
            failedShard.map { "shard \($0)" }, reasonText,
            lastLine.map { count > 1 ? "the last run printed: \($0)" : $0 },
            node.map { (count > 1 ? "last on " : "on ") + $0 },
            runs.contains(where: \.isBackfill) ? "backfilled" : nil,
            runCount > 1 ? "\(runCount) runs" + (count > 1 ? " the last time" : "") : nil,
            lateMilliseconds.map { "started \(TimeText.elapsed(milliseconds: $0)) late" },
        ]
        return (parts.compactMap(\.self) + (edits ?? [])).joined(separator: "; ")
    }
}

extension HistoryEntryView.Outcome: DisplayableState {
    var sign: StateSign {
        switch self {
        case .succeeded: .good
        case .failed, .killed: .bad
        case .running: .active
        case .skipped, .missed: .warning
        case .waiting: .other
        }
    }
}

extension RunView {
    fileprivate var isBackfill: Bool {
        if case .backfill? = origin.cause { true } else { false }
    }
}

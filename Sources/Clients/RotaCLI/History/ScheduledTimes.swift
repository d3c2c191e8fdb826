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
        let jobs = given.texts(RunReading.jobs)
        let others = [RunReading.states, RunReading.failed, RunReading.nodes, RunReading.eachShard]
        guard jobs.count == 1, !others.contains(where: given.has) else {
            throw .usage(
                "--times needs one --job, and cannot be combined with --state, --failed, --node "
                    + "or --parts. To select an outcome, add --filter outcome:skipped"
            )
        }
        let limit = given.number(RotaTable.limit) ?? 50
        let isWanted = try session.filter { table($0) }
        let from = try RunReading(session: session).startTime()
        var query = HistoryQuery()
        query.to = try session.time(RunReading.end, from: from)
        var found: [Encoded<HistoryEntryView>] = []
        while found.count < limit {
            let page = try await api.get(Endpoints.jobHistory(jobs[0], query: query))
            let recent = page.items.filter { $0.at >= from ?? .startOfTime }
            found += recent.filter { $0.kind == .time && isWanted?($0.content) != false }
            guard let next = page.next, next != query.page.cursor, recent.count == page.items.count
            else { break }
            query.page = PageQuery(limit: nil, cursor: next)
        }
        session.print(
            Array(found.prefix(limit)),
            as: { "time/\($0.at)" },
            ifEmpty: "There are no such scheduled times.",
            table: { table($0) }
        )
        if found.count >= limit, format.isForPeople {
            session.printNote("These are the newest \(limit). For more, use --limit or --to.")
        }
    }

    /// Prints the newest entries of the job's history, with one line for each series of like ones.
    func printRecent(of job: String) async {
        var lines: [HistoryEntryView] = []
        do throws(Failure) {
            let page = try await api.get(Endpoints.jobHistory(job, query: HistoryQuery()))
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
            // The oldest series may go on in the next page.
            if page.next != nil, page.items.last?.continues == true {
                lines[lines.count - 1].isCountCapped = true
            }
        } catch {
            // Masters before release 0.4.0 do not have the route.
            guard error.code != .notFound else { return }
            return session.warn("The job's history could not be read: \(error.why ?? error.what)")
        }
        guard !lines.isEmpty else { return }
        session.print("\n")
        session.print(table(Array(lines.prefix(Self.recentLimit))))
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
    private var deciding: RunView? { runs.first { $0.id == run } }

    /// Whether the run of a failed time failed, timed out or was lost.
    fileprivate var failureState: OpenEnum<RunState>? {
        guard outcome?.known == .failed, let state = deciding?.state else { return nil }
        return state.known.map(RunState.failures.contains) == true ? state : nil
    }

    fileprivate var details: String {
        // Shards run on many nodes, so only that of a failed one is named.
        let namesNode = outcome?.known == .failed || deciding?.shards == nil
        let node = deciding.flatMap { namesNode && !$0.node.text.isEmpty ? $0.node.text : nil }
        let parts: [String?] = [
            author.map { version == 1 && kind == .edit ? "created by \($0)" : "by \($0)" },
            reasonText, deciding?.lastLine.map { count > 1 ? "the last run printed: \($0)" : $0 },
            node.map { (count > 1 ? "last on " : "on ") + $0 },
            runs.contains(where: \.isBackfill) ? "backfilled" : nil,
            runCount > 1 ? "\(runCount) runs" : nil,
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

// Searches the logs of many runs for a string.

internal import API
internal import CommandTable
internal import Vocabulary

/// The command `run search`.
struct RunSearchCommand: CommandHandler {
    static let text = Argument("TEXT", "The text to search for")
    static let job = Noun.job.option("Only this job's runs")
    static let terms = Option.text(
        "filter",
        "TERMS",
        "Only jobs that match this filter, as in job list"
    )
    static let node = Noun.node.option("Only runs on this node")
    static let states = Option.runStates(RunState.words)
    static let ignoreCase = Option.flag("ignore-case", short: "i", "Ignore case when matching")

    let session: Session

    func search() async throws(Failure) {
        let limit = given.number(RotaTable.limit) ?? 20
        let request = Endpoints.searchRuns(query: try query())
        let isOneDocument = format == .json || format == .yaml
        var all = RunSearchView()
        repeat {
            defer { session.clearProgress() }
            session.showProgress(progressText(of: all) + " …")
            let wanted = PageQuery(
                limit: min(PageLimits.items, limit - all.items.count),
                cursor: all.next
            )
            let page = try await api.get(request.adding(wanted)).content
            session.clearProgress()
            if format.isForPeople {
                session.print(page.items.map { lines(of: $0.content) }.joined())
            } else if !isOneDocument, !page.items.isEmpty {
                session.print(format.text(ofAll: page.items) { $0.run.title } ?? "")
            }
            all.items += page.items
            all.searched &+= page.searched
            all.unread &+= page.unread
            all.partial &+= page.partial
            all.reached = page.reached ?? all.reached
            // Stop if the cursor does not advance, to avoid an endless loop.
            all.next = page.next == all.next ? nil : page.next
        } while all.next != nil && all.items.count < limit
        if isOneDocument { session.printDocument(all.value, as: []) }
        let rest = all.next == nil ? "" : " To search older runs, raise --limit."
        session.printNote("\(progressText(of: all)): found in \(all.items.count).\(rest)")
        if all.unread > 0 {
            session.warn(
                """
                \(all.unread.counted("log")) could not be read: deleted, or the node is unreachable.
                """
            )
        }
        if all.partial > 0 {
            session.warn(
                """
                \(all.partial.counted("log")) could be searched only in part, because the rest is \
                not stored.
                """
            )
        }
        if all.items.isEmpty { session.printNote("The runs of timers are not searched.") }
    }

    private func query() throws(Failure) -> RunSearchQuery {
        var query = RunSearchQuery()
        query.text = given.value(Self.text)
        if given.has(Self.ignoreCase) { query.caseMode = OpenEnum(.any) }
        query.runs.filter = try RunReading(session: session).statesAndTimes()
        query.runs.filter.node = given.text(Self.node).map { NodeName($0) }
        query.runs.job = given.text(Self.job)
        query.runs.terms = given.text(Self.terms) ?? ""
        return query
    }

    private func progressText(of search: RunSearchView) -> String {
        "Searched \(search.searched.counted("run"))"
            + (search.reached.map { ", back to \(times.inFull($0))" } ?? "")
    }

    private func lines(of item: RunSearchView.Item) -> String {
        var lines = [styler.apply(.bold, item.run.headline(times))]
        lines += item.hits.map { "  " + $0.text.sanitized }
        if item.count > item.hits.count {
            lines.append(styler.apply(.dim, "  and \(item.count - item.hits.count) more"))
        }
        return lines.map { $0 + "\n" }.joined()
    }
}

extension RunView {
    /// Returns the run's id, job, state and start time, sanitized for a terminal.
    func headline(_ times: TimeText) -> String {
        let shardSuffix = shard == Shard.whole.description ? "" : " \(shard)"
        return [id.text, job + shardSuffix, stateWord, times.relative(claimed)].joined(
            separator: " · "
        ).sanitized
    }
}

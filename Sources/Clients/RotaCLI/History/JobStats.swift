internal import API
internal import CommandTable
internal import Manifests
internal import Messages
internal import Vocabulary

/// The command `job stats`, which prints a job's daily statistics with sparklines.
struct JobStats: CommandHandler {
    static let days = Option.number(
        "days",
        "N",
        "The number of days to show, ending today (default: 30)",
        in: 1...Limits.daysOfTotals
    )

    let session: Session

    func show() async throws(Failure) {
        let name = given.value(RotaTable.jobName)
        let query = JobStatsQuery { $0.days = given.number(Self.days) ?? $0.days }
        let stats = try await api.get(Endpoints.jobStats(name, query: query))
        var facts = facts(stats.content)
        // The alert recipients are unavailable for a deleted job, and to an app's token.
        if format.isForPeople {
            let audience = await ifAvailable { try await api.get(Endpoints.audience(name)) }
            facts.add("if it fails", audience.map { describe(for: $0.items) })
        }
        session.print(stats.value, as: "job/\(name)", facts: facts)
        if stats.omitsTimers {
            session.printNote(
                "Runs started by timers are not counted. See: rota timer list \(name.sanitized)"
            )
        }
    }

    private func facts(_ stats: JobStatsView) -> FactSheet {
        let days = stats.days
        func sum(_ number: (TotalsView) -> Int64) -> Int64 { days.map(number).reduce(0, &+) }
        var facts = FactSheet()
        if let first = days.first, let last = days.last {
            facts.add("days", "\(first.day) to \(last.day)")
        }
        facts.add("runs", "\(sum(\.runs)), of which \(sum(\.failures)) failed")
        if sum(\.skipped) > 0 { facts.add("skipped", "\(sum(\.skipped))") }
        facts.add("usually", stats.usualMilliseconds.map(TimeText.elapsed))
        let longest = days.filter { $0.runs > 0 }.max { $0.duration.longest < $1.duration.longest }
        facts.add(
            "longest",
            longest.map { "\(TimeText.elapsed(milliseconds: $0.duration.longest)) on \($0.day)" }
        )
        facts.add("trend", stats.trend.map(describe))
        let means: [Int64?] = days.map { $0.runs > 0 ? $0.duration.mean : nil }
        facts.add("mean", sparkline(means, TimeText.elapsed))
        let failures: [Int64?] = days.map { $0.failures > 0 ? $0.failures : nil }
        facts.add("failures", sparkline(failures, \.description))
        if let last = stats.edits.last {
            let edited = Set(stats.edits.map(\.at.dateInUTC))
            let ticks = days.map { edited.contains($0.day) ? "^" : "·" }.joined()
            facts.add("edits", "\(ticks)  last: version \(last.version) by \(last.author)")
        }
        return facts
    }

    /// Returns a sparkline of `values`, followed by their maximum; `nil` if there are no values.
    private func sparkline(_ values: [Int64?], _ text: (Int64) -> String) -> String? {
        guard let top = values.compactMap(\.self).max() else { return nil }
        let heights = Array("▁▂▃▄▅▆▇█")
        let bars = values.map { value -> Character in
            guard let value else { return "·" }
            let share = Double(max(0, value)) / Double(max(1, top))
            return heights[Int((share * Double(heights.count - 1)).rounded())]
        }
        return String(bars) + "  up to \(text(top))"
    }

    private func describe(for trend: JobStatsView.Trend) -> String {
        let since = trend.version.map { "since version \($0)" } ?? "in the last week"
        return
            "takes \(trend.percent.magnitude) % \(trend.percent > 0 ? "longer" : "less") \(since)"
    }

    private func describe(for audience: [Audience]) -> String {
        guard !audience.isEmpty else { return "nobody is notified" }
        return audience.map { item in
            var words = [item.channel]
            if !item.recipients.isEmpty {
                words.append("(\(item.recipients.joined(separator: ", ")))")
            }
            let wait = DurationText.format(item.wait)
            let terms =
                (item.failuresInARow > 1 ? ["\(item.failuresInARow) failures"] : [])
                + (item.wait.milliseconds > 0 ? [wait] : [])
            words.append(terms.isEmpty ? "at once" : "after " + terms.joined(separator: " and "))
            return words.joined(separator: " ")
        }.joined(separator: ", ")
    }
}

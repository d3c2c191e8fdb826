// Assembles a page of a job's history from facts; pure.

package import API
internal import Fields
internal import Manifests
internal import Operations
package import Vocabulary

/// A job's scheduled times, edits and pauses, newest first; pruned times are left out.
package struct JobHistory: Sendable {
    /// The most scheduled times that are counted for an entry whose count is not on record.
    static let countLimit = 1_000
    private static let tick = Duration.milliseconds(1)

    package private(set) var entries: [HistoryEntryView] = []
    package private(set) var next: HistoryCursor?
    /// The times of the entries that a pause kept from running.
    package private(set) var pausedTimes: [Instant] = []
    private var lastCause: [String]?

    /// Builds the page of at most `limit` entries below `start`.
    ///
    /// - Complexity: Depends on the number of facts, not on the number of scheduled times.
    package init(_ facts: HistoryFacts, from start: HistoryCursor, limit: Int) {
        var changes = facts.changes.filter { $0.position < start }[...]
        let single = facts.recordedTimes.union(facts.unscheduledSkipTimes)
        let bounds = facts.bounds + changes.map(\.position.time) + single
        var position = start
        while true {
            let due = facts.timeline.instant(atOrBefore: min(position.time, facts.common.now))
            let recorded = single.lazy.filter { [position] in $0 <= position.time }.max()
            let candidates = [due, recorded, changes.first?.position.time]
            let newest = candidates.compactMap(\.self).max()
            if let end = facts.completeFrom, newest ?? .startOfTime < end {
                next = min(position, HistoryCursor(end - Self.tick))
                return
            }
            guard let time = newest else { return }
            guard entries.count < limit else {
                next = position
                return
            }
            if let change = changes.first, change.position.time == time {
                entries.append(changes.removeFirst().entry)
                (position, lastCause) = (change.position, nil)
            } else {
                let bound = single.contains(time) ? nil : bounds.filter { $0 < time }.max()
                position = HistoryCursor(bound ?? time - Self.tick)
                addTimes(after: position.time, through: time, facts)
            }
        }
    }

    /// Adds one entry for the scheduled times in `(start, time]`, which share their explanation.
    private mutating func addTimes(after start: Instant, through time: Instant, _ all: HistoryFacts)
    {
        let facts = all.facts(at: time)
        guard !all.isPrunedFromChain(facts), let summary = TimeSummary(facts) else {
            lastCause = nil
            return
        }
        var entry = summary.entry
        let timeline = all.timeline
        if let first = timeline.instant(after: start), first < time {
            entry.first = first
            if let skip = facts.skip, skip.count > 0, timeline.instant(after: skip.from) == first,
                timeline.instant(atOrBefore: skip.through) == time
            {
                entry.count = skip.count
            } else {
                let due = timeline.scheduledTimes(
                    from: first,
                    through: time,
                    limit: Self.countLimit
                )
                (entry.count, entry.isCountCapped) = (due.count, due.last != time)
            }
        }
        entry.continues = summary.cause == lastCause
        lastCause = summary.cause
        entries.append(entry)
        if facts.runs.isEmpty, facts.effective.isPaused || facts.job.isPaused(at: time) {
            pausedTimes.append(time)
        }
    }
}

extension HistoryFacts {
    fileprivate typealias Change = (position: HistoryCursor, entry: HistoryEntryView)

    /// The times after which the explanation of a time without runs may change.
    fileprivate var bounds: [Instant] {
        let ranges = (skips + chainSkips).flatMap { [$0.from, $0.through] }
        let others = [common.createdAt, common.cursor, completeFrom.map { $0 - .milliseconds(1) }]
        return ranges + timeline.spans.map(\.after) + others.compactMap(\.self)
    }

    /// The skipped times that are on no known schedule, such as those of a chain started manually.
    fileprivate var unscheduledSkipTimes: [Instant] {
        skips.filter { skip in
            skip.count > 0 && timeline.instant(atOrBefore: skip.through).map(skip.covers) != true
        }.map(\.through)
    }

    /// Whether the chain's first job has handled the time, and nothing about that is left.
    fileprivate func isPrunedFromChain(_ facts: WhyFacts) -> Bool {
        facts.chainRoot != nil && facts.skip == nil && facts.at <= facts.cursor ?? .startOfTime
            && !recordedTimes.contains(facts.at) && !chainSkips.contains { $0.covers(facts.at) }
    }

    /// The edits, pauses and resumptions, newest first.
    fileprivate var changes: [Change] {
        var found: [Change] = []
        for (index, version) in versions.enumerated() where !version.isDeleted {
            let (head, older) = (version.head, versions.dropFirst(index + 1).first)
            let pause = version.pause.map(Pause.init(lenient:))
            let former = older?.pause.map(Pause.init(lenient:))
            func add(_ kind: HistoryEntryView.Kind, order: Int64, expiry: Instant? = nil) {
                var entry = HistoryEntryView()
                (entry.kind, entry.at) = (OpenEnum(kind), expiry ?? head.updated)
                if expiry == nil { (entry.author, entry.version) = (head.author, head.version) }
                if kind == .edit { entry.edits = version.diff }
                if kind == .pause, let text = pause?.summary, !text.isEmpty {
                    (entry.reasonText, entry.reason) = (text, .relaying(text))
                }
                found.append((HistoryCursor(entry.at, rank: head.version * 3 + order), entry))
            }
            let pauses = pause != former && pause?.end ?? .startOfTime >= head.updated
            let resumes = pause == nil && former?.end ?? .startOfTime >= head.updated
            let isEdited =
                version.spec?.value != older?.spec?.value || head.name != older?.head.name
            if isEdited || !(pauses || resumes) { add(.edit, order: 1) }
            if pauses || resumes { add(pauses ? .pause : .resume, order: 2) }
            let replaced = index == 0 ? common.now : versions[index - 1].head.updated
            if let end = pause?.until, head.updated <= end, end < replaced {
                add(.resume, order: 3, expiry: end)
            }
        }
        return found.sorted { $0.position > $1.position }
    }
}

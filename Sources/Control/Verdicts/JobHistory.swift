// Assembles a page of a job's history from facts; pure.

package import API
internal import Fields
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
    /// The newest time of each recent period without records, which was either pruned or missed.
    package private(set) var unrecordedTimes: [Instant] = []
    private var lastCause: [String]?  // The previous entry's cause, for `continues`.

    /// Builds the page of at most `limit` entries below `start`.
    ///
    /// - Complexity: Depends on the number of facts, not on the number of scheduled times.
    package init(_ facts: HistoryFacts, from start: HistoryCursor, limit: Int) {
        var changes = facts.changes.filter { $0.position < start }[...]
        // Each of `separateTimes` gets its own entry; others share one, back to the next bound.
        let separateTimes = facts.recordedTimes.union(facts.unscheduledSkipTimes)
        let bounds = facts.bounds + changes.map(\.position.time) + separateTimes
        var position = start
        while true {
            let due = facts.timeline.instant(atOrBefore: min(position.time, facts.common.now))
            let recorded = separateTimes.lazy.filter { [position] in $0 <= position.time }.max()
            let candidates = [due, recorded, changes.first?.position.time]
            let newest = candidates.compactMap(\.self).max()
            // Older records have not been read, so the page ends here.
            if let end = facts.completeFrom, (newest ?? .startOfTime) < end {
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
                let bound = separateTimes.contains(time) ? nil : bounds.filter { $0 < time }.max()
                position = HistoryCursor(bound ?? time - Self.tick)
                if facts.newerRuns[time] != nil {
                    // The run limit has pruned none of these; stop where the age limit may have.
                    position = max(position, HistoryCursor(facts.expiredThrough))
                }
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
            if facts.chainRoot == nil, facts.dueStatus == .due, time > all.expiredThrough {
                unrecordedTimes.append(time)
            }
            return
        }
        var entry = summary.entry
        let timeline = all.timeline
        if let first = timeline.instant(after: start), first < time {
            entry.first = first
            // Use the recorded count if the skip covers exactly these times; otherwise count them.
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
        facts.chainRoot != nil && facts.skip == nil && facts.at <= (facts.cursor ?? .startOfTime)
            && !recordedTimes.contains(facts.at) && !chainSkips.contains { $0.covers(facts.at) }
    }

    /// The edits, pauses and resumptions, newest first.
    fileprivate var changes: [Change] {
        var found: [Change] = []
        for (index, version) in versions.enumerated() where !version.isDeleted {
            let (head, older) = (version.head, versions.dropFirst(index + 1).first)
            // The rank depends only on the version, so that it is the same for every page.
            // `order` is 1 for the edit, 2 for a pause or resumption made with it, 3 for the expiry
            // of its pause, and from 4 on for the beginnings and ends of its planned pauses.
            func add(
                _ kind: HistoryEntryView.Kind,
                _ order: Int,
                at time: Instant,
                _ text: String = ""
            ) {
                var entry = HistoryEntryView()
                (entry.kind, entry.at) = (OpenEnum(kind), time)
                let isMadeByAuthor = order <= 2
                if isMadeByAuthor { (entry.author, entry.version) = (head.author, head.version) }
                if kind == .edit { entry.edits = version.diff }
                if !text.isEmpty { (entry.reasonText, entry.reason) = (text, .relaying(text)) }
                // A planned pause begins and ends before a run that is due at the same time.
                let isPlanned = order >= 4
                let place = isPlanned ? time - .milliseconds(1) : time
                found.append((HistoryCursor(place, rank: head.version * 100 + Int64(order)), entry))
            }
            let present = version.pauses(at: head.updated)
            let former = older?.pauses(at: head.updated).flatMap(\.parts) ?? []
            let added = present.first { !$0.parts.allSatisfy(former.contains) }
            let resumes = present.isEmpty && !former.isEmpty
            let isEdited =
                version.spec?.value != older?.spec?.value || head.name != older?.head.name
            let pausesOrResumes = added != nil || resumes
            if isEdited || !pausesOrResumes { add(.edit, 1, at: head.updated) }
            if let added { add(.pause, 2, at: head.updated, added.summary) }
            if resumes { add(.resume, 2, at: head.updated) }

            let replacedAt = index == 0 ? common.now : versions[index - 1].head.updated
            var ends: Set<Instant> = []
            // Whether `end` falls in this version and no pause follows; each `end` counts once.
            func isResumed(after end: Instant) -> Bool {
                head.updated <= end && end < replacedAt && ends.insert(end).inserted
                    && version.pauses(at: end + .milliseconds(1)).isEmpty
            }
            if let end = version.pause.map(Pause.init(lenient:))?.until, isResumed(after: end) {
                add(.resume, 3, at: end)
            }
            for (number, pause) in zip(2..., version.planned) where pause.since <= replacedAt {
                if pause.since > head.updated {
                    add(.pause, number * 2, at: pause.since, pause.summary)
                }
                if isResumed(after: pause.activated.end) {
                    add(.resume, number * 2 + 1, at: pause.end)
                }
            }
        }
        return found.sorted { $0.position > $1.position }
    }
}

extension JobVersionView {
    fileprivate var planned: [Pause] { (plannedPauses?.array ?? []).map(Pause.init(lenient:)) }

    /// The pauses that this version has in force at `time`.
    fileprivate func pauses(at time: Instant) -> [Pause] {
        let present = pause.map { [Pause(lenient: $0)] } ?? []
        let begun = planned.filter { $0.since <= time }.map(\.activated)
        return (present + begun).filter { time <= $0.end }
    }
}

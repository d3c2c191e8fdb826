internal import API
internal import LockLease
internal import Vocabulary

/// The ``WhyReport`` of one scheduled time, shortened to an entry of the job's history.
struct TimeSummary {
    private typealias Outcome = HistoryEntryView.Outcome

    /// The most runs that an entry lists.
    private static let runLimit = 10

    private(set) var entry = HistoryEntryView()
    /// Equal for times that may be shown as one line.
    private(set) var cause: [String] = []

    /// Returns `nil` if nothing was due, or if the time's records were pruned.
    init?(_ all: WhyFacts) {
        let deciding = Self.decidingRun(all)
        var facts = all
        facts.runs = Self.sample(of: all.runs, with: deciding)
        let report = WhyReport(facts)
        guard let outcome = deciding.map({ Self.outcome(of: $0, all) }) ?? Self.outcome(report)
        else { return nil }
        let ending = deciding.flatMap { Self.ending(of: $0, facts) }
        var causes = outcome == .succeeded && facts.skip == nil ? [] : report.causes
        if let obstacle = report.chainObstacle {
            // For a time that has not begun, the obstacle replaces the less specific causes.
            if report.verdict == .waiting || report.verdict == .pending, facts.runs.isEmpty {
                causes = []
            }
            causes.insert(obstacle.reason, at: facts.runs.isEmpty ? 0 : causes.count)
            // It is not a wait if the chain is making progress on this same time.
            if !obstacle.isProgressing || obstacle.time != facts.at {
                entry.waitsFor = modified(HistoryEntryView.Wait()) {
                    ($0.job, $0.at) = (obstacle.job, obstacle.time)
                    ($0.reasonText, $0.reason) = (obstacle.reason.text, obstacle.reason)
                }
            }
        }
        // A downstream job is never late, since it has to wait for others, but the wait may matter.
        var wait: Reason?
        if facts.runs.first?.cause == .after, let delay = report.lateness, delay >= .seconds(60) {
            wait = Reasons.why.stepStartedAfter(.seconds(delay.milliseconds / 60_000 * 60))
        }
        let reasons = ([ending] + causes + [wait]).compactMap(\.self)
        (entry.at, entry.count, entry.outcome) = (facts.at, 1, OpenEnum(outcome))
        entry.reason = reasons.first.map { reasons.dropFirst().reduce($0) { $0.adding(note: $1) } }
        entry.reasonText = entry.reason?.text
        if report.verdict == .late { entry.lateMilliseconds = report.lateness?.milliseconds }
        entry.runs = facts.runs.map { RunView($0, isLost: WhyReport.isLost($0, facts)) }
        entry.runCount = max(all.runs.count, facts.step?.shards.ended ?? 0)
        entry.run = deciding?.id
        // Compare skips by code, since their texts name times and runs; `.after` is the exception.
        let isByCode = facts.skip.map { $0.reason != .after } ?? false
        // The length of a wait differs every time, so only whether there was one is compared.
        cause = [outcome.word, report.verdict.word, ending?.text, wait?.code].compactMap(\.self)
        cause += causes.map { isByCode ? $0.code : $0.text } + facts.runs.map(\.cause.word)
    }

    /// The last attempt; with shards, that of a running, else a failed, else any other shard.
    private static func decidingRun(_ facts: WhyFacts) -> RunRecord? {
        let runs = facts.runs.sorted { $0.fence > $1.fence }
        guard runs.first?.cause.isShard == true else { return runs.first }
        var seen: Set<Shard> = []
        let last = runs.filter { seen.insert($0.key.shard).inserted }  // The newest of each.
        // The runs may omit a successful retry, so the step, if known, says which shards failed.
        let failed = facts.step.map { Set($0.shards.failed) }
        let unsuccessful = last.filter {
            !$0.state.isSuccessful && failed?.contains($0.key.shard.index) != false
        }
        let failure = unsuccessful.first { RunState.failures.contains($0.state) }
        let success = last.first(where: \.state.isSuccessful)
        let open = last.first(where: \.state.isOpen)
        return [open, failure, unsuccessful.first, success, last.first].compactMap(\.self).first
    }

    /// Keeps the first run and the deciding one, and of the others prefers recent failures.
    private static func sample(of runs: [RunRecord], with deciding: RunRecord?) -> [RunRecord] {
        func priority(_ index: Int) -> (Int, Int) {
            let isNeeded = index == 0 || runs[index].id == deciding?.id
            return (isNeeded ? 2 : runs[index].state.isSuccessful ? 0 : 1, index)
        }
        let chosen = runs.indices.sorted { priority($0) > priority($1) }.prefix(runLimit)
        return chosen.sorted().map { runs[$0] }
    }

    private static func outcome(of run: RunRecord, _ facts: WhyFacts) -> Outcome {
        var state = WhyReport.isLost(run, facts) ? .lost : run.state
        if !state.isOpen, facts.start != nil { return .waiting }
        if run.cause.isShard, let step = facts.step { state = step.isFinished ? step.state : .open }
        return switch state {
        case .open: .running
        case .succeeded, .skipped: .succeeded
        case .failed, .timedOut, .lost: .failed
        case .returned where facts.skip != nil: .missed
        case .killed, .returned: .killed
        }
    }

    /// The outcome of a time without runs.
    private static func outcome(_ report: WhyReport) -> Outcome? {
        switch report.verdict {
        case .skipped, .paused: .skipped
        case .missed: .missed
        case .waiting, .pending: .waiting
        case .ran, .late, .lost, .toCome, .calendar, .notDue, .unborn, .deleted, .pruned: nil
        }
    }

    /// How `run` ended, unless it simply succeeded.
    private static func ending(of run: RunRecord, _ facts: WhyFacts) -> Reason? {
        if run.state.isOpen {
            return WhyReport.isLost(run, facts) ? Reasons.why.nodeUnreachable(run.node) : nil
        }
        guard run.state != .succeeded else { return nil }
        return run.ending.reason ?? run.exit.map { .relaying($0.description) }
    }
}

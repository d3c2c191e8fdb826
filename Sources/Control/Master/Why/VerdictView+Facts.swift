// Converts a verdict of `rota why` to its API view.

internal import API
internal import LockLease
internal import Verdicts
internal import Vocabulary

extension VerdictView {
    /// Derives the verdict from `facts` for the job with `uid`.
    init(_ facts: WhyFacts, of uid: UID) {
        self.init()
        let report = WhyReport(facts)
        job = facts.name
        self.uid = uid
        at = facts.at
        verdict = OpenEnum(report.verdict)
        lateMilliseconds = report.lateness?.milliseconds
        setting = report.setting
        lines = report.lines
        codedLines = report.findings
        fixes = report.remedies.map(\.text)
        remedies = report.remedies
        runs = facts.runs.map { run in
            let isLost =
                run.state == .lost || run.state.isOpen && !facts.living.contains(run.session)
            return RunView(run, isLost: isLost)
        }
        skip = facts.skip.map(Skip.init)
        era.schedule = facts.clock.schedule
        era.timeZone = facts.clock.zone
        era.isPaused = facts.clock.isPaused
        era.until = facts.clock.until
        isDeleted = facts.isDeleted
        before = facts.before
        after = facts.after
        next = facts.next
        nodeRanks = facts.placement.places.enumerated().map { rank, candidate in
            Place { view in
                view.node = candidate.node
                view.rank = rank
                view.ineligibility = candidate.obstacle?.text
                view.codedIneligibility = candidate.obstacle
            }
        }
    }
}

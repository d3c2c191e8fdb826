// Converts a verdict of `rota why` to its API view.

internal import API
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
        codedLines = report.entries
        fixes = report.remedies.map(\.text)
        remedies = report.remedies
        runs = facts.runs.map { RunView($0, liveSessions: facts.liveSessions) }
        skip = facts.skip.map(Skip.init)
        era.schedule = facts.effective.schedule
        era.timeZone = facts.effective.zone
        era.isPaused = facts.effective.isPaused
        era.until = facts.effective.until
        isDeleted = facts.isDeleted
        before = facts.before
        after = facts.after
        next = facts.next
        nodeRanks = facts.placement.entries.enumerated().map { rank, candidate in
            Place { view in
                view.node = candidate.node
                view.rank = rank
                view.ineligibility = candidate.ineligibility?.text
                view.codedIneligibility = candidate.ineligibility
            }
        }
    }
}

// Runs that cannot begin with what they were given.

internal import LockLease
internal import Runner
internal import Vocabulary

extension JobSpec {
    /// How `grant` ends at once; `nil` if its inputs do not keep it from starting.
    ///
    /// No attempt follows, since it would get the same.
    func failure(ofInputsOf grant: Grant) -> RunReport? {
        guard !grant.inputs.isEmpty || !grant.withheld.isEmpty || grant.cause.timer != nil,
            let why = withheldInput(of: grant)
                ?? misfit(of: grant.inputs, areOfTimer: grant.cause.timer != nil)
        else { return nil }
        var report = RunReport(grant, .failed, nil, RunEnding(Reasons.endings.notStarted(why)))
        report.retry = .seconds(-1)
        return report
    }

    private func withheldInput(of grant: Grant) -> String? {
        let names = inputNames
        return grant.withheld.filter { names.contains($0.key) }.min { $0.key < $1.key }
            .map { "{{\($0)}} \($1.reason.text)" }
    }
}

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
            let why = withheldInput(of: grant) ?? wrongParameter(of: grant) ?? unfitTimer(grant)
        else { return nil }
        var report = RunReport(grant, .failed, nil, Reasons.endings.notStarted(why).text)
        report.retry = .seconds(-1)
        return report
    }

    private func withheldInput(of grant: Grant) -> String? {
        let names = inputNames
        return grant.withheld.filter { names.contains($0.key) }.min { $0.key < $1.key }
            .map { "{{\($0)}} \($1.reason.text)" }
    }

    /// A value that its chain was started with has not been held to this job's rules.
    private func wrongParameter(of grant: Grant) -> String? {
        for (name, parameter) in flow.parameters.sorted(by: { $0.key < $1.key }) {
            guard let value = grant.inputs[InputName.parameter(name)],
                let advice = parameter.advice(on: value)
            else { continue }
            return "the parameter \(name) is \(value.quoted), and this job takes \(advice)"
        }
        return nil
    }

    /// The job may have been edited since the timer was set.
    private func unfitTimer(_ grant: Grant) -> String? {
        guard grant.cause.timer != nil else { return nil }
        if let name = flow.parameters.keys.filter({ grant.inputs[InputName.parameter($0)] == nil })
            .min()
        {
            return "the timer has no parameter \(name), and the job no default for it"
        }
        return grant.inputs[InputName.payload] != nil && !takesPayload
            ? "the job's task does not take the timer's payload" : nil
    }
}

// Checks of a job's flow (its dependencies, shards, pool and parameters) against its other fields.

internal import Fields
package import Vocabulary

extension JobSpec {
    /// Reports fields that could never have an effect, and undeclared parameters or results.
    static func checkFlow(_ spec: Self, _ members: MappingMembers<Self>) {
        let flow = MappingMembers<FlowSpec>(members)
        if spec.flow.shards == .executors, members[TaskKind.executor.rawValue] == nil {
            flow.report(\.shards, Reasons.jobs.shardsNeedExecutor())
        }
        // A stored spec was checked when it was written, and may now lack some fields.
        guard !members.location.context.isStored else { return }
        spec.checkUse(of: flow)
        spec.checkInputs(flow)
    }

    /// Reports `serial` with an unsuitable `overlap`, and parameters that an automatic start lacks.
    private func checkUse(of members: MappingMembers<FlowSpec>) {
        if flow.isSerial, !isFollower, overlap != .forbid, overlap != .queue {
            members.report(\.isSerial, Reasons.jobs.serialNeedsOverlap())
        }
        guard schedule != nil || isFollower else { return }
        let valuesOfEachSchedule = flow.scheduleParameters.isEmpty ? [[:]] : flow.scheduleParameters
        for name in Set(valuesOfEachSchedule.flatMap(flow.missingParameters)).sorted() {
            members.report(\.parameters, Reasons.jobs.parameterNeedsDefault(name))
        }
    }

    /// Whether the other fields allow `cooldown`, the minimum delay between two runs.
    var canCoolDown: Bool {
        flow.after.isEmpty && timers == nil && (overlap == .forbid || overlap == .queue)
    }

    /// Reports placeholders for parameters and upstream results (inputs) that are undeclared, or
    /// are used where they could inject code.
    private func checkInputs(_ members: MappingMembers<FlowSpec>) {
        let declared = flow.parameters.keys.map(InputName.parameter)
        for name in inputNames.subtracting(declared).sorted() {
            let results = results(namedBy: name).map { $0.trimmingPrefix(ResultName.shardsPrefix) }
            if results.isEmpty {
                let isResult = name.hasPrefix(InputName.resultPrefix)
                let field = FlowSpec.name(of: isResult ? \FlowSpec.after : \FlowSpec.parameters)
                members.location[field].report(Reasons.jobs.inputUndeclared(name, field))
            } else if !results.contains(where: ResultName.isValid) {
                members.report(\.after, Reasons.jobs.resultNeverSet(name))
            }
        }
        let location = members.location[task.kind.rawValue]
        // Earlier releases fail a run whose template has both an input and an unknown name.
        for (name, template) in environmentTemplates.sorted(by: { $0.key < $1.key })
        where template.namesInputOrTimer {
            let text = task.program?.environment[name] ?? ""
            location[ShellTask.name(of: \.environment)][name].checkPublicTemplate(text)
        }
        let hasFlow = flow != FlowSpec()
        if hasFlow, task.shellTask?.script?.text.namesInput == true {
            location[ShellTask.name(of: \.script)].report(Reasons.jobs.inputInScript())
        } else if hasFlow, task.commandStrings.contains(where: \.namesInput) {
            location.report(Reasons.jobs.inputInCommand())
        } else if case .sql(let sql) = task,
            sql.connection.namesInput || (hasFlow && sql.statement.namesInput)
        {
            location.report(Reasons.jobs.inputInStatement())
        }
    }

    /// Returns each possible `RESULT` of a placeholder `name` of the form `after.JOB.RESULT`.
    ///
    /// There may be several, because the names of both jobs and results may contain dots.
    private func results(namedBy name: String) -> [Substring] {
        guard name.hasPrefix(InputName.resultPrefix) else { return [] }
        let rest = name.dropFirst(InputName.resultPrefix.count)
        // Try each dot that could end the name of an upstream job.
        return rest.prefix(ObjectKey.nameBytes + 1).indices
            .filter { rest[$0] == "." && flow.after[String(rest[..<$0])] != nil }
            .map { rest[$0...].dropFirst() }
    }

    /// Whether the job uses the results of all shards of another, unsupported in release 0.2.0.
    package var hasShardResults: Bool {
        !flow.after.isEmpty
            && inputNames.contains {
                results(namedBy: $0).contains { $0.hasPrefix(ResultName.shardsPrefix) }
            }
    }
}

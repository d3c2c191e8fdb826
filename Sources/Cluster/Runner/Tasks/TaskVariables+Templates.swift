// Supplies the values for placeholders such as `{{job}}` in a task's definition.

internal import Platform
internal import LockLease
internal import Vocabulary

extension TaskVariables {
    /// The template values for each ``RunVariable`` and for `secrets`, which are keyed by name.
    static func values(
        for order: RunOrder,
        secrets: [String: String]
    ) -> [String: String] {
        var own: [String: String] = [:]
        for variable in RunVariable.allCases {
            // A job with timers may also start manually or by schedule.
            let isBlank = variable.isTimerVariable && order.spec.timers != nil
            own[variable.rawValue] = order[variable] ?? (isBlank ? "" : nil)
        }
        own.merge(TaskTemplate.secretValues(secrets)) { mine, _ in mine }
        return own.merging(order.grant.inputs) { mine, _ in mine }
    }

    /// Returns `task` with the variables of ``filling(_:of:with:)``, and with a timer's payload as
    /// standard input unless the task has its own input.
    ///
    /// The host rule checks the added variables afterwards, like all others.
    static func applying<Process: ProcessTask>(
        _ values: [String: String],
        to task: Process,
        of spec: JobSpec
    ) throws(SpawnError) -> Process {
        var task = task
        if task.input == nil, let payload = values[InputName.payload], !payload.isEmpty {
            task.input = payload
        }
        return try filling(task, of: spec, with: values)
    }

    /// Returns `task` with the job's parameters and other jobs' results as environment variables.
    static func filling<Program: ProgramTask>(
        _ task: Program,
        of spec: JobSpec,
        with values: [String: String]
    ) throws(SpawnError) -> Program {
        var task = task
        var values = values
        for (name, parameter) in spec.flow.parameters {
            let input = InputName.parameter(name)
            if parameter.kind == .multiline { values[input] = values[input].map(indentingMarkers) }
            task.environment[name] = values[input]
        }
        for (name, template) in spec.environmentTemplates {
            task.environment[name] = try SpawnError.forbidding { try template.filled(with: values) }
        }
        return task
    }

    /// Puts a space before each line that begins with `::`, so that printing it sets no result.
    private static func indentingMarkers(in text: String) -> String {
        // Compares bytes, because a carriage return and a line feed are one character.
        let bytes = Array("\n\(text)".utf8).replacing(Array("\n::".utf8), with: Array("\n ::".utf8))
        return String(decoding: bytes.dropFirst(), as: UTF8.self)
    }
}

extension RunOrder {
    /// The value of `variable` for this run; `nil` if it has none.
    subscript(variable: RunVariable) -> String? {
        switch variable {
        case .job: name.name
        case .tenant: name.tenant
        case .run: grant.run.text
        case .instant: grant.key.scheduledTime.description
        case .attempt: "\(grant.key.attempt)"
        case .fence: "\(grant.fence.rawValue)"
        case .shard: grant.key.shard.description
        case .node: node.text
        case .scheduledDay: localTime?.day
        case .scheduledTime: localTime?.time
        case .timeZone: localTime?.zone
        case .timer: grant.cause.timer?.text
        case .payload: payload
        }
    }
}

extension JobSpec {
    /// The forms in which `secrets` may appear in a run's output: plain, and escaped as sent.
    func printedForms(of secrets: [String: String]) -> [String] {
        let plain = Array(secrets.values)
        guard !plain.isEmpty else { return [] }
        var escaped = hasJSONNames ? plain.map(TaskTemplate.escapedForJSON) : []
        if case .sql = task {
            escaped += (plain + escaped).map {
                String(decoding: RowText.escaped($0), as: UTF8.self)
            }
            // A password-sized secret may also appear in hexadecimal, from a binary column.
            escaped += plain.filter { RunLog.passwordBytes.contains($0.utf8.count) }.map {
                String(decoding: RowText.digits(of: Array($0.utf8)), as: UTF8.self)
            }
        }
        return plain + escaped.filter { !plain.contains($0) }
    }
}

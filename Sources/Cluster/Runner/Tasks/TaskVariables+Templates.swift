// Supplies the values for placeholders such as `{{job}}` in a task's definition.

internal import Platform
internal import LockLease
internal import Vocabulary

extension TaskVariables {
    /// The template values for `variables`, the run's inputs, and `secrets` by their names.
    static func values(
        of variables: [RunVariable] = RunVariable.allCases,
        for order: RunOrder,
        secrets: [String: String]
    ) -> [String: String] {
        var values = order.grant.inputs
        for (name, secret) in secrets { values[TaskTemplate.secretPrefix + name] = secret }
        for variable in variables {
            if let value = order[variable] {
                values[variable.rawValue] = value
            } else if variable.isTimerVariable, order.spec.timers != nil {
                values[variable.rawValue] = ""  // A job with timers may also start without one.
            }
        }
        return values
    }

    /// The values that the task of `order` needs, without the variables that it does not name.
    ///
    /// - Throws: ``SpawnError/forbidden(_:)`` if they make the task's templates too large.
    static func neededValues(
        for order: RunOrder,
        secrets: [String: String]
    ) throws(SpawnError) -> [String: String] {
        let templates = order.templates
        let needed = values(of: templates.variables, for: order, secrets: secrets)
        try SpawnError.forbidding {
            try order.spec.checkFilledSize(of: templates.all, with: needed)
        }
        return needed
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
        case .timer: timerKey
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
        if case .http(let task) = task {
            // A response may quote a secret URL's path, with or without its query; `/` is left out.
            for value in task.secretsInURL.compactMap({ secrets[$0] }) {
                escaped += [TaskTemplate.escapedForURL(value)]
                guard value.contains("://") else { continue }
                let path = HTTPTask.path(of: String(value.trimmed))
                let withoutQuery = path.prefix { $0 != "?" }
                escaped += [String(path), String(withoutQuery)].filter { $0.count > 1 }
            }
        }
        return plain + escaped.filter { !plain.contains($0) }
    }
}

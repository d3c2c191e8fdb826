// A run's inputs: its parameters, and the results of upstream jobs.

/// The names of inputs, as they appear in templates.
package enum InputName {
    package static let resultPrefix = "after."
    package static let parameterPrefix = "parameters."
    /// The result that every upstream job has: how it has ended.
    package static let stateResult = "state"
    /// The input that holds the payload of the timer that started the run.
    package static let payload = RunVariable.payload.rawValue
    /// The input that holds the key of the webhook delivery that has started a chain.
    package static let delivery = "delivery"
    /// The input that holds ``TimerRecord/round``, unless that is 1.
    package static let round = "timer-round"
    /// The input that holds how many earlier attempts did not count against `retries`, if any.
    package static let freeAttempts = "free-attempts"
    /// The size limit in bytes for the results passed to the next job, including their names.
    package static let resultByteLimit = 4_096

    package static func result(_ name: String, of job: String) -> String {
        "\(resultPrefix)\(job).\(name)"
    }
    package static func parameter(_ name: String) -> String { parameterPrefix + name }

    package static func inputs(ofParameters values: [String: String]) -> [String: String] {
        Dictionary(uniqueKeysWithValues: values.map { (parameter($0), $1) })
    }

    /// Whether `name` refers to a parameter or to a result of an upstream job.
    package static func matches(_ name: String) -> Bool {
        name.hasPrefix(resultPrefix) || name.hasPrefix(parameterPrefix)
    }
}

extension [String: String] {
    /// The results that are passed to the next job: the shortest first, up to 4 KiB in total.
    package var forwardedResults: Self {
        var remainingBytes = InputName.resultByteLimit
        let fitting = sorted { ($0.value.utf8.count, $0.key) < ($1.value.utf8.count, $1.key) }
            .prefix {
                remainingBytes -= $0.key.utf8.count + $0.value.utf8.count
                return remainingBytes >= 0
            }
        return Self(uniqueKeysWithValues: fitting.map { ($0.key, $0.value) })
    }
}

/// The type and constraints of a job parameter; every value is stored as a string.
package struct JobParameter: Hashable, Sendable {
    package enum Kind: String, CaseIterable, Sendable {
        case text, integer, number, boolean, date, multiline
    }

    /// The value of a `date` that stands for the day of the run's scheduled time.
    package static let scheduledDay = "{{\(RunVariable.scheduledDay.rawValue)}}"
    package static let valueBytes = 1_024
    package static let multilineBytes = 16_384
    /// How many `multiline` parameters a job may have, which bounds the size of its runs' records.
    package static let multilineLimit = 2

    package var kind = Kind.text
    package var description = ""
    /// The default value; with `nil`, every start must supply one.
    package var defaultValue: String?
    package var choices: [String] = []
    /// A ``BytePattern`` that the whole value must match.
    package var pattern: String?
    package var minimum: Int?
    package var maximum: Int?

    package init() {}

    /// Whether `value` stands for the scheduled day, which no restriction could be checked against.
    package func isScheduledDay(_ value: String?) -> Bool {
        kind == .date && value == Self.scheduledDay && choices.isEmpty && pattern == nil
    }

    /// Describes the expected value if `value` is invalid; returns `nil` if it is valid.
    package func advice(on value: String) -> String? {
        if isScheduledDay(value) { return nil }
        if kind == .multiline {
            let line = value.withSpacesForBreaks
            guard line.utf8.count <= Self.multilineBytes, line == line.sanitized else {
                return "text of at most \(Self.multilineBytes) bytes without control characters"
            }
        } else if value.utf8.count > Self.valueBytes || value != value.sanitized {
            return "one line of at most \(Self.valueBytes) bytes"
        }
        let number = Double(value).flatMap { $0.isFinite ? $0 : nil }  // Also parses "0x1F".
        switch kind {
        // Only the canonical spelling is valid, because a shell would read 010 as eight.
        case .integer where Int64(value)?.description != value: return "a whole number"
        case .number where number == nil || value.lowercased().contains("x"): return "a number"
        case .boolean where Bool(value) == nil: return "true or false"
        case .date where Instant(rfc3339: value + "T00:00:00Z") == nil:
            return "a date such as 2026-12-01"
        default: break
        }
        // A value that is not a number violates either bound.
        if let minimum, (number ?? -.infinity) < Double(minimum) { return "\(minimum) or more" }
        if let maximum, (number ?? .infinity) > Double(maximum) { return "\(maximum) or less" }
        if !choices.isEmpty, !choices.contains(value) {
            return "one of \(choices.joined(separator: ", "))"
        }
        guard let pattern else { return nil }
        let wholeValue = ifValid { try BytePattern("^(\(pattern))$") }
        let matches = wholeValue?.isFound(in: Array(value.utf8)) == true
        return matches ? nil : "something that matches \(pattern)"
    }
}

/// A template in a job's spec, and the field that contains it.
package struct FieldTemplate: Sendable {
    /// The field's path, such as `http.body`.
    package let field: String
    package let template: TaskTemplate

    fileprivate var isInMessage: Bool { field == "message" }
}

extension JobSpec {
    /// Parses an environment value, worker payload string or XXL-JOB `param` as a template.
    ///
    /// Returns `nil` if the task receives `text` verbatim.
    package func template(inData text: String) -> TaskTemplate? {
        possibleTemplate(in: text).flatMap { fills($0) ? $0 : nil }
    }

    /// Whether the placeholders in `data` are expanded: always with `fill_names`, and otherwise
    /// only if it uses a parameter, a result or a timer variable.
    package func fills(_ data: TaskTemplate) -> Bool { fillsNames || data.namesInputOrTimer }

    /// Parses `text` for the names that this job could fill; `nil` if it has no `{{…}}`.
    package func possibleTemplate(in text: String) -> TaskTemplate? {
        TaskTemplate(data: text) { name in
            if let variable = RunVariable(rawValue: name) {
                return !variable.isTimerVariable || timers != nil
            }
            // In the environment of a job without inputs, such names stay text, as in 0.1.0.
            let hasInputs = !flow.after.isEmpty || !flow.parameters.isEmpty || timers != nil
            return InputName.matches(name) && (hasInputs || task.program == nil)
        }
    }

    package var environmentTemplates: [String: TaskTemplate] {
        task.program?.environment.compactMapValues(template(inData:)) ?? [:]
    }

    /// The environment, payload or `param` strings with double braces, whether filled or not.
    package var dataWithBraces: [FieldTemplate] {
        func data(_ field: String, _ texts: some Sequence<String>) -> [FieldTemplate] {
            texts.sorted().compactMap(possibleTemplate)
                .map { FieldTemplate(field: field, template: $0) }
        }
        return switch task {
        case .shell(let task): data("shell.environment", task.environment.values)
        case .pod(let task): data("pod.environment", task.environment.values)
        case .container(let task): data("container.environment", task.environment.values)
        case .worker(let task): data("worker.payload", task.payload.allStrings)
        case .executor(let task): data("executor.param", [task.param])
        case .http, .sql, .message, .approval, .ping: []
        }
    }

    /// The task's templates that are filled with a run's inputs.
    package var inputTemplates: [FieldTemplate] {
        func strict(_ field: String, _ texts: [String?], _ more: [String] = []) -> [FieldTemplate] {
            texts.compactMap { text in ifValid { try TaskTemplate(text ?? "", allowing: more) } }
                .map { FieldTemplate(field: field, template: $0) }
        }
        return switch task {
        case .shell, .pod, .container, .worker, .executor:
            dataWithBraces.filter { fills($0.template) }
        case .http(let task):
            strict("http.body", [task.body]) + strict("http.headers", task.headers.values.sorted())
                + strict("http.url", [task.url])
        case .sql(let task): strict("sql.parameters", task.parameters)
        case .message(let task):
            strict("message", task.texts + task.template.allStrings, MessageTask.names)
                + strict("sql.parameters", task.query?.parameters ?? [])
        case .approval, .ping: []
        }
    }

    /// All templates that are filled before the task starts; a message's are filled later.
    package var taskTemplates: [TaskTemplate] {
        var templates = inputTemplates.compactMap { $0.isInMessage ? nil : $0.template }
        for case let text? in task.credentialTemplates {
            if let template = ifValid({ try TaskTemplate(text) }) { templates.append(template) }
        }
        return templates
    }

    /// Whether the job uses a template name where release 0.3.0 cannot fill it.
    package var hasNewerNames: Bool {
        fillsNames || taskTemplates.flatMap(\.runVariables).contains(where: \.isLocalTime)
            || inputTemplates.filter(\.isInMessage).flatMap(\.template.runVariables)
                .contains(where: \.isNewInMessages)
    }

    /// The inputs that the job's templates and `shards` refer to.
    package var inputNames: Set<String> {
        let shards = ifValid { try TaskTemplate(flow.shards?.text ?? "") }?.inputs ?? []
        return Set(inputTemplates.flatMap(\.template.inputs) + shards)
    }

    /// Whether any of the task's templates uses `{{json.NAME}}`, which release 0.2.0 cannot fill.
    package var hasJSONNames: Bool { taskTemplates.contains(where: \.hasJSONNames) }

    /// Whether the job itself sets the input `name` to the empty string, or offers that choice.
    package func offersEmptyValue(for name: String) -> Bool {
        flow.parameters.contains { own, parameter in
            name == InputName.parameter(own)
                && (parameter.defaultValue == "" || parameter.choices.contains("")
                    || flow.scheduleParameters.contains { $0[own] == "" })
        }
    }
}

extension TaskSpec {
    /// The templates for the task's credentials and connection string.
    package var credentialTemplates: [String?] {
        switch self {
        case .http(let task):
            switch task.credentials {
            case .basic(let user, let password)?: [user, password, task.signingSecret]
            case .bearer(let token)?: [token, task.signingSecret]
            case nil: [task.signingSecret]
            }
        case .sql(let task): [task.connection, task.password]
        case .message(let task): [task.query?.connection, task.query?.password]
        case .container(let task): [task.registryPassword]
        case .shell, .pod, .approval, .worker, .executor, .ping: []
        }
    }
}

extension String {
    /// The string with a space for each line feed, carriage return and tab.
    package var withSpacesForBreaks: String {
        replacingScalars { $0 == "\n" || $0 == "\r" || $0 == "\t" ? " " : nil }
    }

    /// Whether the string contains `{{after.` or `{{parameters.`, with or without a `json.` prefix.
    package var namesInput: Bool {
        filter { $0 != " " }.split(separator: "{{", omittingEmptySubsequences: false).dropFirst()
            .contains { InputName.matches(TaskTemplate.bare(String($0))) }
    }
}

extension JobSpec {
    package var hasMultilineParameters: Bool {
        flow.parameters.values.contains { $0.kind == .multiline }
    }

    /// Whether the job uses a field or a value that releases before 0.5.0 cannot read.
    package var hasExtendedFields: Bool {
        let directory = if case .shell(let shell) = task { shell.directory } else { String?.none }
        return alerts != JobAlerts() || task.process?.failurePattern != nil
            || directory?.hasPrefix(ShellTask.home + "/") == true
            || flow.parameters.contains { name, parameter in
                parameter.isScheduledDay(parameter.defaultValue)
                    || flow.scheduleParameters.contains { parameter.isScheduledDay($0[name]) }
            }
    }

    /// Returns `inputs` with `day` for each date that stands for it; without one, those are unset.
    package func resolvingDays(in inputs: [String: String], as day: String?) -> [String: String] {
        var inputs = inputs
        for (name, parameter) in flow.parameters
        where parameter.isScheduledDay(inputs[InputName.parameter(name)]) {
            inputs[InputName.parameter(name)] = day
        }
        return inputs
    }

    /// Returns the reason why a run cannot start with `inputs`, or `nil` if it can.
    ///
    /// The values that started a chain have not been validated against this job's rules, and the
    /// job may have been edited since a timer was set.
    package func validationError(of inputs: [String: String], fromTimer: Bool) -> String? {
        for (name, parameter) in flow.parameters.sorted(by: { $0.key < $1.key }) {
            guard let value = inputs[InputName.parameter(name)] else {
                guard fromTimer, parameter.defaultValue == nil else { continue }
                return "the timer does not set the parameter \(name), which has no default"
            }
            guard let advice = parameter.advice(on: value) else { continue }
            return "the parameter \(name) is \(value.quoted), but this job expects \(advice)"
        }
        return fromTimer && inputs[InputName.payload] != nil && !takesPayload
            ? "the job's task does not use the timer's payload" : nil
    }
}

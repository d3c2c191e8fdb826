// Warnings about job settings that are valid but probably unintended.

internal import Documents
internal import Fields
package import Vocabulary

extension JobSpec {
    /// Warnings about settings that may be less safe than their author expects, each with a fix.
    package var warnings: [Reason] {
        if let ping = task.pingTask, ping.uuid == nil {
            return [Reasons.warnings.pingWithoutUUID()]
        }
        let inJSON = inputTemplates.filter { $0.template.isJSON || declaresJSON(in: $0.field) }
        let jsonWarnings = inJSON.flatMap { found in
            found.template.jsonPlaceholders.compactMap { jsonWarning($0, in: found.field) }
        }
        let nameWarnings = dataWithBraces.flatMap { found -> [Reason] in
            let unfilled = fills(found.template) ? [] : found.template.names
            return unfilled.map { Reasons.warnings.nameNeedsFilling(found.field, $0) }
                + found.template.unknownNames.map {
                    Reasons.warnings.nameNotFilled(found.field, $0.forDisplay)
                }
        }
        var all =
            jsonWarnings + Array((nameWarnings + plainTextWarnings).prefix(Self.nameWarningLimit))
            + commandWarnings + headerWarnings
        all += hook?.warnings ?? []
        // A hook that picks parameters from the body has made use of it.
        if let hook, hook.passesBody, hook.parameters.isEmpty, !takesPayload {
            let field = "\(Self.name(of: \.hook)).\(HookSpec.name(of: \.passesBody))"
            all.append(Reasons.warnings.hookBodyUnused(field, "{{\(InputName.payload)}}"))
        }
        return all.withoutDuplicates
    }

    /// The limit on warnings about placeholders, since a payload may contain very many.
    private static let nameWarningLimit = 10

    /// Warnings about the headers of an HTTP task that Rota replaces with its own.
    private var headerWarnings: [Reason] {
        let replaced =
            ["idempotency-key", "rota-fence", "rota-run-id"] + (timers == nil ? [] : ["rota-timer"])
        return (task.httpTask?.headers ?? [:]).keys.sorted()
            .filter { replaced.contains($0.lowercased()) }
            .map { Reasons.warnings.headerReplaced($0) }
    }

    /// Warnings about placeholders in a command, which are never expanded, to prevent injection.
    private var commandWarnings: [Reason] {
        task.commandStrings.compactMap(possibleTemplate).flatMap(\.runVariables)
            .compactMap { name in
                name.variable.map { Reasons.warnings.nameInCommand(name.rawValue, $0) }
            }
    }

    /// Warnings about placeholders in standard input and parameter defaults, which are plain text.
    private var plainTextWarnings: [Reason] {
        var texts = [("\(task.kind.rawValue).\(ShellTask.name(of: \.input))", task.process?.input)]
        for (name, parameter) in flow.parameters.sorted(by: { $0.key < $1.key })
        where !parameter.isScheduledDay(parameter.defaultValue) {
            let path = [
                FlowSpec.name(of: \.parameters), name, JobParameter.name(of: \.defaultValue),
            ]
            texts.append((path.joined(separator: "."), parameter.defaultValue))
        }
        return texts.flatMap { field, text in
            (text.flatMap(possibleTemplate)?.names ?? []).map {
                Reasons.warnings.nameNotFilled(field, $0.forDisplay)
            }
        }
    }

    /// Returns a warning for each field that has no effect because of another field's value.
    ///
    /// Fields that the tenant's `defaults` set get no warning.
    func overriddenFields(besides defaults: [String: Value]) -> [Reason] {
        let (retriesField, windowField) = (Self.name(of: \.retries), Self.name(of: \.catchUpWindow))
        var found: [Reason] = []
        if retries.limit == 0, retries.backoff != RetryPolicy.blank.backoff,
            defaults[retriesField] == nil
        {
            let backoff = "\(retriesField).\(RetryPolicy.name(of: \.backoff))"
            let limit = "\(retriesField).\(RetryPolicy.name(of: \.limit))"
            found.append(Reasons.warnings.overriddenByField(backoff, limit, "0"))
        }
        if schedule != nil, misfire == .skip, catchUpWindow != Self.blank.catchUpWindow,
            defaults[windowField] == nil
        {
            found.append(
                Reasons.warnings.overriddenByField(windowField, Self.name(of: \.misfire), "skip")
            )
        }
        return found
    }

    /// Whether `field` is an HTTP body whose `Content-Type` header says JSON.
    private func declaresJSON(in field: String) -> Bool {
        guard field.hasSuffix(HTTPTask.name(of: \.body)) else { return false }
        return (task.httpTask?.headers ?? [:]).contains {
            $0.key.lowercased() == "content-type" && $0.value.lowercased().contains("json")
        }
    }

    /// Returns ``warnings``, or a warning that the job's secret `ping.uuid` equals its `uid`, which
    /// every reader can see.
    package func warnings(ofJob uid: UID) -> [Reason] {
        let isExposed = task.pingTask?.uuid.flatMap(PingTask.digits(of:)) == uid.text
        return isExposed ? [Reasons.warnings.pingUUIDIsUID()] : warnings
    }

    /// Returns a warning if the placeholder's value could break the JSON around it.
    private func jsonWarning(_ use: TaskTemplate.JSONPlaceholder, in field: String) -> Reason? {
        let name = use.name
        let parameter = flow.parameters.first { InputName.parameter($0.key) == name }?.value
        let isFreeText =
            parameter.map { [.text, .multiline].contains($0.kind) && $0.choices.isEmpty } ?? false
        let escaped = "{{\(TaskTemplate.jsonPrefix)\(name)}}"
        let isExternal =
            name.hasPrefix(InputName.resultPrefix)
            || RunVariable(rawValue: name)?.isTimerVariable == true
        let numbersInvalidInJSON = ["007", "07.50", "+1", ".5", "1."]
        if let parameter, parameter.kind == .number, parameter.choices.isEmpty, !use.isInString,
            parameter.patternAdmits(anyOf: numbersInvalidInJSON)
        {
            return Reasons.warnings.numberInJSON(field, name, "-?(0|[1-9][0-9]*)([.][0-9]+)?")
        }
        guard isFreeText || isExternal else { return nil }
        if use.isInString {
            return use.isEscaped ? nil : Reasons.warnings.quoteInJSON(field, name, escaped)
        }
        // Outside a string, free text is risky if it can be a bare word or add JSON members.
        if isFreeText, let parameter {
            let isRisky = parameter.patternAdmits(anyOf: ["a", "1,2", #"1,"a":2"#, #""a","b""#])
            return isRisky ? Reasons.warnings.textInJSON(field, name, escaped) : nil
        }
        // A timer's payload was checked to be one JSON value. A webhook's body may be any text.
        if name == InputName.payload, hook == nil, !use.isEscaped { return nil }
        return Reasons.warnings.valueInJSON(field, name, escaped)
    }
}

extension JobParameter {
    /// Whether one of `samples` matches the parameter's pattern, or there is no pattern.
    fileprivate func patternAdmits(anyOf samples: [String]) -> Bool {
        let patternOnly = modified(Self()) { $0.pattern = pattern }
        return samples.contains { patternOnly.advice(on: $0) == nil }
    }
}

extension TaskTemplate {
    /// Whether the template yields a JSON object or array when each placeholder is a number.
    fileprivate var isJSON: Bool {
        guard !names.isEmpty else { return false }
        let all = names + secrets.map { Self.secretPrefix + $0 }
        let numbers = Dictionary(all.enumerated().map { ($1, "\($0 + 1)") }) { first, _ in first }
        guard let text = ifValid({ try filled(with: numbers) }),
            let value = JSON.parseIfValid(Array(text.utf8))
        else { return false }
        return value.object != nil || value.array != nil
    }
}

// What a job may say, and probably should not.

internal import Documents
package import Vocabulary

extension JobSpec {
    /// Where it lets others do more than its author may think, each with what to write instead.
    package var warnings: [Reason] {
        if case .ping(let task) = task, task.uuid == nil {
            return [Reasons.warnings.pingWithoutUUID()]
        }
        guard !flow.parameters.isEmpty || !flow.after.isEmpty else { return [] }
        var seen: Set<Reason> = []
        return inputTemplates.filter(\.template.isJSON)
            .flatMap { found in found.template.jsonPlaces.compactMap { warning($0, found.field) } }
            .filter { seen.insert($0).inserted }
    }

    /// The same for the spec of a stored job, whose `uid` every reader sees.
    package func warnings(ofJob uid: UID) -> [Reason] {
        guard case .ping(let ping) = task, ping.uuid.flatMap(PingTask.digits(of:)) == uid.text
        else { return warnings }
        return [Reasons.warnings.pingUUIDIsUID()]
    }

    private func warning(_ place: TaskTemplate.JSONPlace, _ field: String) -> Reason? {
        let name = place.name
        let parameter = flow.parameters.first { InputName.parameter($0.key) == name }?.value
        let isFreeText = parameter.map { $0.kind == .text && $0.choices.isEmpty } ?? false
        let escaped = "{{\(TaskTemplate.jsonPrefix)\(name)}}"
        guard place.isInString else {
            // A result has no type to give it, and is often a number.
            guard isFreeText, parameter?.pattern == nil else { return nil }
            return Reasons.warnings.textInJSON(field, name, escaped)
        }
        guard !place.isEscaped, isFreeText || name.hasPrefix(InputName.resultPrefix) else {
            return nil
        }
        return Reasons.warnings.quoteInJSON(field, name, escaped)
    }
}

extension TaskTemplate {
    /// Whether it is a JSON object or array when each of its places has a number.
    fileprivate var isJSON: Bool {
        guard !inputs.isEmpty else { return false }
        let all = names + secrets.map { Self.secretPrefix + $0 }
        let numbers = Dictionary(all.enumerated().map { ($1, "\($0 + 1)") }) { first, _ in first }
        guard let text = ifValid({ try filled(with: numbers) }),
            let value = JSON.parseIfValid(Array(text.utf8))
        else { return false }
        return value.object != nil || value.array != nil
    }
}

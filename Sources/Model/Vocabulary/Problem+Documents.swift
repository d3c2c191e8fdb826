// Conversion of a document's validation errors to a refusal, the error that the API returns.

extension Problem {
    /// Creates the refusal of an invalid document, which is located at `pointer` in the request.
    package init(_ errors: FieldErrors, pointer: String = "#/spec") {
        let rebased = errors.errors.map { fieldError in
            let root = fieldError.pointer.hasPrefix("#/spec") ? "#/spec" : "#"
            let rest = fieldError.pointer.dropFirst(root.count)
            return FieldError(pointer: pointer + rest, fieldError.reason)
        }
        let isSchedule = errors.errors.allSatisfy { $0.pointer.hasSuffix("/schedule") }
        self.init(
            isSchedule ? .scheduleInvalid : .fieldInvalid,
            errors.errors.first?.reason ?? Reasons.validation.documentInvalid(),
            hint: isSchedule ? "rota help schedules" : "",
            errors: rebased
        )
    }
}

// Formats and checks shared by several kinds of task: templates, sizes and non-blank strings.

internal import Documents
internal import Fields
internal import Vocabulary

extension DocumentLocation {
    /// Records an error if `value` has more than `limit` bytes as JSON.
    func checkSize(of value: Value, limit: Int) {
        let size = JSON.bytes(value).count
        if size > limit { report(Reasons.fields.tooManyBytes(size, limit)) }
    }

    /// Parses `text` as a template, and records an error if it is invalid.
    @discardableResult
    func checkTemplate(_ text: String) -> TaskTemplate? { validate { try TaskTemplate(text) } }

    /// Validates a template that must not use secrets, because their values would be exposed.
    func checkPublicTemplate(_ text: String) {
        guard let secret = checkTemplate(text)?.secrets.min() else { return }
        report(Reasons.tasks.secretExposed(secret))
    }
}

extension Format<String> {
    /// The format of a template string that is filled in for each run.
    static func template(bytes: Int) -> Self {
        text(bytes: bytes).checked { $1.checkTemplate($0) }
    }

    /// The format of a credential, such as a password, which must refer to a secret by name.
    static func secretTemplate(bytes: Int) -> Self {
        text(bytes: bytes).checked { text, location in
            guard location.checkTemplate(text)?.secrets.isEmpty == true else { return }
            location.report(Reasons.tasks.credentialExposed())
        }
    }

    func notBlank(_ reason: Reason) -> Self {
        refined { text, location in location.require(text.contains { !$0.isWhitespace }, reason) }
    }
}

// Formats that several kinds of task have: templates, and texts that are not blank.

internal import Fields
internal import Vocabulary

extension Place {
    /// Tells what is wrong with `text` as a template.
    @discardableResult
    func checkTemplate(_ text: String) -> TaskTemplate? {
        do throws(TaskTemplate.ValidationError) {
            return try TaskTemplate(text)
        } catch {
            fault(.relaying(error.detail))
            return nil
        }
    }

    /// The same where a secret's value would not stay out of sight.
    func checkPublicTemplate(_ text: String) {
        guard let secret = checkTemplate(text)?.secrets.min() else { return }
        fault(Reasons.tasks.secretExposed(secret))
    }
}

extension Format<String> {
    /// A text that each run fills in.
    static func template(bytes: Int) -> Self {
        text(bytes: bytes).checked { $1.checkTemplate($0) }
    }

    /// A template that keeps a secret only by its name, such as a password.
    static func secretTemplate(bytes: Int) -> Self {
        text(bytes: bytes).checked { text, place in
            guard place.checkTemplate(text)?.secrets.isEmpty == true else { return }
            place.fault(
                Reasons.tasks.credentialExposed()
            )
        }
    }

    /// The same, but for text that is all blanks, whose fault is `reason`.
    func notBlank(_ reason: Reason) -> Self {
        refined { text, place in place.demand(text.contains { !$0.isWhitespace }, reason) }
    }
}

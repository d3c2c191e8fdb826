// Formats that channels, templates, policies and message tasks have in common.

package import Fields
package import Vocabulary

/// The languages in which Rota writes to people.
package enum MessageLanguage: String, CaseIterable, Sendable {
    case english = "en"
    case chinese = "zh"
}

extension Format<String> {
    /// A short string, such as a name or a few lines of description.
    package static var shortText: Self { .text(bytes: 1_000) }

    /// An object name; `advice` describes the expected value in the error message.
    package static func objectName(advice: String) -> Self {
        parsed(.text(bytes: 127), advice: advice) { ObjectKey.isValid(name: $0) ? $0 : nil }
    }

    /// An absolute path on the node.
    package static var path: Self {
        text(bytes: ShellTask.Limits.pathBytes).only("a path that starts with /") {
            $0.hasPrefix("/")
        }
    }
}

extension Format<[String]> {
    /// A single name or address, or a list of them.
    package static func names(count: Int = Mailing.recipientLimit) -> Self {
        .oneOrMore(count: count, bytes: 300)
    }
}

extension Format<[String: String]> {
    /// A small map from names to short strings.
    static var stringMap: Self {
        .map(of: .looseText(bytes: 500), count: 20).inspected { value, location in
            // Values are stored as written, so an unquoted number would not become a string.
            for (name, text) in (value.object ?? [:]).sorted(by: { $0.key < $1.key })
            where text.integer != nil || text.bool != nil {
                location[name].report(Reasons.messages.quotesNeeded())
            }
        }
    }
}

extension Format {
    /// This format, with a check that `parse` accepts each string and none has `{{secret.NAME}}`.
    package func templates(
        _ parse: @escaping @Sendable (String) throws -> TaskTemplate = MessageTemplate.parse
    ) -> Self {
        inspected { value, location in
            for text in value.allStrings.sorted() {
                guard let secret = location.validate({ try parse(text) })?.secrets.min() else {
                    continue
                }
                location.report(Reasons.messages.secretInMessage(secret))
            }
        }
    }
}

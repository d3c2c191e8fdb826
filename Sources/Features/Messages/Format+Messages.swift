// Formats that channels, templates, policies and message tasks have in common.

package import Fields
package import Vocabulary

/// The languages in which Rota writes to people.
package enum MessageLanguage: String, CaseIterable, Sendable {
    case english = "en"
    case chinese = "zh"
}

extension Format<String> {
    /// A name, or a remark of some lines.
    package static var shortText: Self { .text(bytes: 1_000) }

    /// An absolute path on the node.
    package static var path: Self {
        text(bytes: ShellTask.Limits.pathBytes).only("a path that starts with /") {
            $0.hasPrefix("/")
        }
    }
}

extension Format<[String]> {
    /// One name or address, or a list of some.
    package static func names(count: Int = Mailing.recipientLimit) -> Self {
        .oneOrMore(count: count, bytes: 300)
    }
}

extension Format<[String: String]> {
    /// A few short texts by name.
    static var labelledTexts: Self {
        .map(of: .looseText(bytes: 500), count: 20).inspected { value, place in
            // These are stored as they are written, where a number would stay one.
            for (name, text) in (value.object ?? [:]).sorted(by: { $0.key < $1.key })
            where text.integer != nil || text.bool != nil {
                place[name].fault(Reasons.messages.quotesNeeded())
            }
        }
    }
}

extension Format {
    /// The same, where every text is a template that `parse` reads, and shows no job's secret.
    package func templates(
        _ parse: @escaping @Sendable (String) throws(TaskTemplate.ValidationError) -> TaskTemplate =
            MessageTemplate.parse
    ) -> Self {
        inspected { value, place in
            for text in value.allTexts.sorted() {
                do throws(TaskTemplate.ValidationError) {
                    guard let secret = try parse(text).secrets.min() else { continue }
                    place.fault(Reasons.messages.secretInMessage(secret))
                } catch {
                    place.fault(.relaying(error.detail))
                }
            }
        }
    }
}

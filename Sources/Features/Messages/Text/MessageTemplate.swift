internal import Fields
package import Vocabulary

/// A document with placeholders, in one language.
package struct MessageTemplate: Sendable {
    /// The variables available in alerts, in addition to those of ``TaskTemplate``.
    package static let alertNames = [
        "state", "kind", "subject", "reason", "since", "count", "owner", "incident", "cluster",
    ]

    private let parts: TemplateParts

    /// Selects the translation for `language`, falling back to the untranslated parts.
    package init(_ spec: TemplateSpec, language: MessageLanguage?) {
        let translated = language.flatMap { spec.translations.parts[$0] }
        parts = translated?.completed(by: spec.parts) ?? spec.parts
    }

    init(_ parts: TemplateParts) {
        self.parts = parts
    }

    /// Parses one string of a template.
    package static func parse(_ text: String) throws(ValidationError) -> TaskTemplate {
        try TaskTemplate(text, allowing: alertNames + MessageTask.names)
    }

    /// The names of the variables that the template uses.
    package var names: [String] { Self.names(in: parts.encoded.allStrings.sorted()) }

    /// Returns the names of the variables in those of `texts` that are valid templates.
    package static func names(in texts: [String]) -> [String] {
        texts.flatMap { text in ifValid { try parse(text) }?.names ?? [] }
    }

    /// Renders the document with `values`, omitting fields that come out empty.
    ///
    /// - Throws: If a variable has no value, a value would redirect a link, or the text totals more
    ///   than `limit` bytes.
    package func document(
        _ values: [String: String],
        limit: Int = Mailing.byteLimit
    ) throws(ValidationError) -> MessageDocument {
        var filler = TextFiller(budget: ByteBudget(limit), limitError: Mailing.tooLong)
        func fill(_ text: String) throws(ValidationError) -> String {
            try filler.fill(text, with: values)
        }
        var document = MessageDocument(
            title: try fill(parts.title ?? ""),
            text: try fill(parts.text ?? "")
        )
        document.code = try fill(parts.code ?? "")
        document.people = try (parts.people ?? []).map(fill)
        let fields = parts.fields?.byName ?? []
        let links = parts.links?.byName ?? []
        for (name, _) in fields + links {
            try filler.spend(name.utf8.count)
        }
        for (name, text) in fields {
            document.fields.append(.init(name, try fill(text)))
        }
        document.fields.removeAll(where: \.value.isEmpty)
        for (name, text) in links {
            let address = try filler.fill(text, with: values, escape: \.inURL)
            // An alert without a run has an empty `run`, but must still get its links.
            try Self.parse(text).checkSegments(of: address) { _ in true }
            document.links.append(.init(name, address))
        }
        return document
    }
}

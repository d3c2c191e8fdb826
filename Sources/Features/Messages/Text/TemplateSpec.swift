// The fields of a template.

package import Fields
package import Vocabulary

/// The parts of a document, with placeholders; `nil` means that a part is unspecified.
package struct TemplateParts: Equatable, Sendable {
    /// The size limit for `text` before rendering, in bytes.
    package static let textBytes = 4_096

    package var title: String?
    var text: String?
    var code: String?
    var fields: [String: String]?
    var links: [String: String]?
    var people: [String]?

    /// Returns these parts, taking the unspecified ones from `other`.
    func completed(by other: Self) -> Self {
        Self(
            title: title ?? other.title,
            text: text ?? other.text,
            code: code ?? other.code,
            fields: fields ?? other.fields,
            links: links ?? other.links,
            people: people ?? other.people
        )
    }
}

extension TemplateParts: Document {
    package static let blank = Self()

    package static let table = FieldTable<Self>([
        Field(
            "title",
            \.title,
            .text(bytes: 500).templates(),
            help: "A one-line title that makes sense by itself. A template needs this or `text`.",
            example: "News of {{job}}"
        ),
        Field(
            "text",
            \.text,
            .text(bytes: textBytes).templates(),
            help: "The body, as plain text.",
            example: "It ran on {{node}}."
        ),
        Field(
            "code",
            \.code,
            .text(bytes: 1_024).templates(),
            help: "Text to show verbatim, in a monospace font.",
            example: "rota run logs {{run}}"
        ),
        Field(
            "fields",
            \.fields,
            .stringMap.templates(),
            help: "Labels with their values. A field whose value is empty is omitted.",
            example: ["Node": "{{node}}"]
        ),
        Field(
            "links",
            \.links,
            .stringMap.templates(),
            help: "Labels with their URLs, in which substituted values are percent-encoded.",
            example: ["Runbook": "https://wiki.example.com/jobs/{{job}}"]
        ),
        Field(
            "people",
            \.people,
            .names(count: 10).templates(),
            help: "The people to mention in a chat.",
            example: ["ada"]
        ),
    ])

    /// The format of a translation, in which `null` removes a part of the base template.
    fileprivate static let translation = format.reading { value, location in
        // Each `null` is read as an empty part, since `nil` would inherit the base template's part.
        let nulls = (value.object ?? [:]).filter { $1 == .null }
        let empty = Self(title: "", text: "", code: "", fields: [:], links: [:], people: [])
        let blanks = (empty.encoded.object ?? [:]).filter { nulls[$0.key] != nil }
        return format.read(blanks.isEmpty ? value : value.with(blanks), location)
    }
}

package struct TemplateSpec: Equatable, Sendable {
    struct Translations: Equatable, Sendable {
        var parts: [MessageLanguage: TemplateParts] = [:]
    }

    var parts = TemplateParts()
    var translations = Translations()
}

extension TemplateSpec.Translations: Document {
    static let blank = Self()

    static let table = FieldTable<Self>(
        MessageLanguage.allCases.map { language in
            Field(
                language.rawValue,
                \.parts[language],
                TemplateParts.translation,
                help: "The translation for channels with `language: \(language.rawValue)`."
            )
        }
    )
}

extension TemplateSpec: Document {
    package static let blank = Self()

    package static let table = FieldTable<Self>(
        TemplateParts.table.fields.map { $0.within(\.parts) },
        [
            Field(
                "languages",
                \.translations,
                .document,
                help: """
                    Translations, by language. Fields that a translation omits come from the base \
                    template.
                    """
            )
        ]
    )
    .checked { _, members in
        let parts = MappingMembers<TemplateParts>(members)
        if !parts.has(\.title) { parts.require([\.text]) }
    }

    /// The format of a standalone template, which belongs to no job.
    package static let format = table.checked { spec, members in
        let names = MessageTemplate(spec, language: nil).names
        guard let result = names.first(where: { $0.hasPrefix(InputName.resultPrefix) }) else {
            return
        }
        members.location.report(Reasons.messages.resultInTemplate(result))
    }.format
}

extension Format<Value> {
    /// A template's name or an inline template, kept as written.
    package static var templateUse: Format<Value> {
        let name = Format<String>.objectName(advice: "a template's name, or {text: …}")
        return TemplateSpec.table.format.raw.or(
            name.raw,
            where: { $0.string != nil },
            expand: \.self
        )
    }
}

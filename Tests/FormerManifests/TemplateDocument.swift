// What is said of a template.

internal import Messages
package import Vocabulary

/// The spec of a template.
package enum TemplateDocument {
    private static let parts = ["title", "text", "code", "fields", "links", "people"]
    private static let fieldNames = parts + ["languages"]

    /// Checks what somebody wrote, and answers it as it is stored.
    package static func spec(_ value: Value, at pointer: String) throws(Problem) -> Value {
        try MappingReader.read(value, at: pointer, known: fieldNames) { fields in
            check(fields)
            if let result = MessageTemplate.names(in: value).first(where: {
                $0.hasPrefix(InputName.resultPrefix)
            }) {
                fields.faults.add(
                    fields.pointer,
                    "for {{\(result)}}, write the template in its job"
                )
            }
        }
        return value.withoutNulls
    }

    /// Checks the field `template`: a name, or a spec.
    static func checkUse(_ fields: MappingReader) {
        guard let name = fields["template"]?.string else {
            return fields.mapping("template", known: fieldNames).map(check) ?? ()
        }
        if !ObjectKey.isValid(name: name) {
            fields.wrong("template", .string(name), write: "a template's name, or {text: …}")
        }
    }

    private static func check(_ fields: MappingReader) {
        if fields["title"] == nil { fields.demand(["text"]) }
        let languages = fields.mapping("languages", known: ["en", "zh"])
        for words in [fields] + ["en", "zh"].compactMap({ languages?.mapping($0, known: parts) }) {
            _ = (
                words.text("title", limit: 500),
                words.text("text", limit: Limits.templateTextBytes),
                words.text("code", limit: 1_024), words.oneOrMore("people", count: 10)
            )
            for name in ["fields", "links"] { words.demandTexts(name) }
            for name in parts { words.checkTexts(name, by: MessageTemplate.parse) }
        }
    }
}

// The content of a message, independent of any channel's formatting.

package import Fields
package import Vocabulary

/// The parts of a message.
///
/// All are plain text: only ``Markup`` deals with a channel's special characters.
package struct MessageDocument: Equatable, Sendable {
    /// A label with its text or URL.
    package struct Pair: Equatable, Sendable {
        package var name: String
        package var value: String

        package init(_ name: String, _ value: String) { (self.name, self.value) = (name, value) }
    }

    /// The title, which must make sense by itself on a phone's lock screen.
    package var title: String
    package var text: String
    package var fields: [Pair] = []
    /// Preformatted text, shown verbatim.
    package var code = ""
    package var links: [Pair] = []
    /// The people to mention in a chat.
    package var people: [String] = []
    /// The header, and then the rows.
    package var table: [[String]] = []
    /// The file name under which the table is attached; if empty, the table is shown inline.
    package var attachment = ""

    package init(title: String = "", text: String = "") { (self.title, self.text) = (title, text) }

    /// The title as one line, or the start of the text if there is no title.
    var headline: String { (title.isEmpty ? text : title).truncated(to: 250).oneLine }

    /// Shortens the least important remaining part; returns `false` once nothing is left.
    mutating func shorten() -> Bool {
        func shorter(_ text: String) -> String { text.truncated(to: text.utf8.count * 7 / 8) }
        if !code.isEmpty {
            // Keep the tail, since the last output explains a failure.
            code = code.count < 20 ? "" : "…" + code.suffix(code.count * 3 / 4)
        } else if !table.isEmpty {
            // Replace at least two rows by one of "…", so that the table always gets shorter.
            table =
                table.count < 3
                ? [] : table.prefix(min(table.count - 2, table.count * 7 / 8)) + [["…"]]
        } else if !text.isEmpty {
            text = shorter(text)
        } else if !fields.isEmpty {
            fields.removeLast()
        } else if !title.isEmpty {
            title = shorter(title)
        } else {
            return links.popLast() != nil
        }
        return true
    }
}

extension MessageDocument: Document {
    package static let blank = Self()

    /// The fields of a document as kept in the store.
    package static let table: FieldTable<Self> = FieldTable([
        Field("title", \.title, .anyText, help: "The message's title."),
        Field("text", \.text, .anyText, help: "The message's body."),
        Field("fields", \.fields, pairs, help: "Labels with their values."),
        Field("code", \.code, .anyText, help: "Preformatted text, shown verbatim."),
        Field("links", \.links, pairs, help: "Labels with their URLs."),
        Field("people", \.people, .anyStrings, help: "The people to mention in a chat."),
        Field("table", \.table, .list(of: row, count: .max), help: "A table's header and rows."),
        Field("attach", \.attachment, .anyText, help: "The file name of the attached table."),
    ])

    private static let pairs = Format.list(of: .document(defaults: Pair.blank), count: .max)
    private static let row = Format.list(of: .anyText, count: .max).otherwise([])

    /// Decodes ``value``, using defaults for unreadable fields.
    package init(_ value: Value) { self.init(lenient: value) }

    package var value: Value { encoded }
}

extension MessageDocument.Pair: Document {
    package static let blank = Self("", "")

    package static let table = FieldTable<Self>([
        Field("name", \.name, .anyText, help: "The label.").alwaysEncoded,
        Field("value", \.value, .anyText, help: "The text or URL for the label.").alwaysEncoded,
    ])
}

extension String {
    var oneLine: String { split(whereSeparator: \.isNewline).joined(separator: " ").sanitized }
}

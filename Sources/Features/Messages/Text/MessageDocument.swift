// What a message says, before any channel has given it a shape.

package import Vocabulary

/// The parts of a message.
///
/// All are plain text: only ``Markup`` knows what a sign means somewhere.
package struct MessageDocument: Equatable, Sendable {
    /// A label with its text or its address.
    package struct Pair: Equatable, Sendable {
        package var name: String
        package var value: String

        package init(_ name: String, _ value: String) { (self.name, self.value) = (name, value) }
    }

    /// Has to stand alone on a locked phone.
    package var title: String
    package var text: String
    package var fields: [Pair] = []
    /// Shown as it was printed.
    package var code = ""
    package var links: [Pair] = []
    /// Whom a chat is to call by name.
    package var people: [String] = []
    /// The header, and then the rows.
    package var table: [[String]] = []
    /// The name of the file that the table is attached as; empty: it stands in the text.
    package var attachment = ""

    package init(title: String = "", text: String = "") { (self.title, self.text) = (title, text) }

    package init(_ value: Value) {
        self.init(title: value.text("title"), text: value.text("text"))
        let pairs = { value.items($0).map { Pair($0.text("name"), $0.text("value")) } }
        (fields, links) = (pairs("fields"), pairs("links"))
        (code, people, attachment) = (
            value.text("code"), value.texts("people"), value.text("attach")
        )
        table = value.items("table").map { $0.array?.compactMap(\.string) ?? [] }
    }

    package var value: Value {
        func list(_ pairs: [Pair]) -> Value {
            .array(pairs.map { ["name": .string($0.name), "value": .string($0.value)] })
        }
        return .sparse([
            "title": .string(title), "text": .string(text), "fields": list(fields),
            "code": .string(code), "links": list(links), "people": .of(people),
            "table": .array(table.map { .of($0) }), "attach": .string(attachment),
        ])
    }

    /// The title on one line, or else how the text begins.
    var headline: String { (title.isEmpty ? text : title).cut(to: 250).oneLine }

    /// Makes it shorter, what matters least first; `false` once nothing is left.
    mutating func shorten() -> Bool {
        func shorter(_ text: String) -> String { text.cut(to: text.utf8.count * 7 / 8) }
        if !code.isEmpty {
            // What was printed last explains a failure.
            code = code.count < 20 ? "" : "…" + code.suffix(code.count * 3 / 4)
        } else if !table.isEmpty {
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

extension String {
    var oneLine: String { split(whereSeparator: \.isNewline).joined(separator: " ").plain }
}

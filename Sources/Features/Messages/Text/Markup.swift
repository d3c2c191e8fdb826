// Renders a document in a channel's markup, within its size limit.

internal import Vocabulary

/// A channel's syntax for the parts of a document.
struct Markup: Sendable {
    var escape: @Sendable (String) -> String = { $0 }
    var bold = ("", "")
    var code = ("", "")
    /// Formats a link from an escaped label and a URL.
    var link: @Sendable (String, String) -> String = { "\($0): \($1)" }
    var hasTables = false

    static let plain = Self()
    static let feishu = Self(escape: \.withoutMarkup)
    static let slack = Self(escape: \.inSlack, link: { "<\($1.inSlack)|\($0)>" })
    static let markdown = Self(
        escape: \.withoutMarkdown,
        bold: ("**", "**"),
        link: { "[\($0)](\($1))" }
    )
    static let telegram = Self(
        escape: \.inXML,
        bold: ("<b>", "</b>"),
        code: ("<pre>", "</pre>"),
        link: { "<a href=\"\($1.inXML)\">\($0)</a>" }
    )

    static let html = modified(telegram) { $0.hasTables = true }

    /// Renders `document` in at most `limit` bytes.
    ///
    /// Truncation happens before escaping, so no escape sequence is split.
    func text(of document: MessageDocument, limit: Int = .max) -> String {
        var document = document
        while true {
            let text = render(document)
            guard text.utf8.count > limit, document.shorten() else { return text }
        }
    }

    private func render(_ document: MessageDocument) -> String {
        var lines = [wrap(document.title.oneLine, in: bold), escape(document.text)]
        lines += document.fields.map { escape("\($0.name): \($0.value)") }
        if document.attachment.isEmpty { lines.append(table(document.table)) }
        lines.append(wrap(document.code, in: code))
        lines += document.webLinks.map { link(escape($0.name.oneLine), $0.value) }
        return lines.filter { !$0.isEmpty }.joined(separator: "\n")
    }

    private func wrap(_ text: String, in delimiters: (String, String)) -> String {
        text.isEmpty ? "" : delimiters.0 + escape(text) + delimiters.1
    }

    private func table(_ rows: [[String]]) -> String {
        guard hasTables, !rows.isEmpty else {
            let lines = rows.map { $0.map(\.oneLine).joined(separator: " | ") }
            return wrap(lines.joined(separator: "\n"), in: code)
        }
        let lines = rows.enumerated().map { index, row in
            let tag = index == 0 ? "th" : "td"
            return "<tr>" + row.map { "<\(tag)>\(escape($0))</\(tag)>" }.joined() + "</tr>"
        }
        return #"<table border="1" cellpadding="4" cellspacing="0">"# + lines.joined() + "</table>"
    }
}

extension MessageDocument {
    /// The HTTP and HTTPS links, which excludes schemes that could run a script.
    var webLinks: [Pair] {
        links.filter { $0.value.hasPrefix("https://") || $0.value.hasPrefix("http://") }.map {
            Pair($0.name, $0.value.inLink)
        }
    }

    /// The names in `people` that are safe to use in a mention.
    var mentions: [String] {
        people.filter {
            !$0.isEmpty && $0.count <= 64
                && $0.allSatisfy {
                    $0.isASCII && ($0.isLetter || $0.isNumber || "+-_.".contains($0))
                }
        }
    }

    package var plainText: String { Markup.plain.text(of: self) }

    /// The table as a CSV file, with the byte order mark that Excel needs to detect UTF-8.
    var csv: [UInt8] {
        ("\u{FEFF}" + table.map { $0.map(\.inCSV).joined(separator: ",") + "\r\n" }.joined())
            .utf8Bytes
    }
}

internal import Sealing
internal import Vocabulary

/// A MIME mail with text and HTML alternatives and an optional attachment.
///
/// All user input is encoded, so it cannot inject a header or end a MIME part.
///
/// - SeeAlso: RFC 5322; RFC 2045, 2046, 2047 and 2231.
struct MailText {
    /// These keep encoded lines within MIME's limit of 76 characters.
    private static let base64LineBytes = 57
    private static let scalarsPerWord = 9
    private static let softBreakColumn = 72

    let message: Message
    /// The sender, or `nil` to let the mailer choose.
    let sender: Mailbox?
    let now: Instant
    /// The XLSX file to attach; if `nil`, any attachment is the table as CSV.
    let sheet: [UInt8]?

    var bytes: [UInt8] {
        var document = message.document
        // Omit a title that the subject shows in full, unless that would leave no text or code.
        if document.title == document.headline, !(document.text + document.code).isEmpty {
            document.title = ""
        }
        let html = "<div style=\"white-space: pre-wrap\">\(Markup.html.text(of: document))</div>"
        let content = Self.multipart(
            "alternative",
            [Self.part("plain", document.plainText), Self.part("html", html)]
        )
        let body =
            document.attachment.isEmpty ? content : Self.multipart("mixed", [content, attachment])
        return (headers + body + [""]).joined(separator: "\r\n").utf8Bytes
    }

    private var headers: [String] {
        let domain = sender?.domain ?? "rota.invalid"
        let recipient = message.address.recipient
        var lines = sender.map { ["From: \(Self.header(of: $0))"] } ?? []
        lines += [
            "To: \(Mailbox(address: recipient)?.address ?? recipient.oneLine)",
            "Subject: \(Self.encoded(message.document.headline))", "Date: \(now.mailDate)",
            "Message-ID: <\(message.id)@\(domain)>", "Auto-Submitted: auto-generated",
            "MIME-Version: 1.0",
        ]
        if message.alert != nil {
            lines += ["In-Reply-To", "References"].map { "\($0): <\(message.thread)@\(domain)>" }
        }
        return lines
    }

    private static func header(of mailbox: Mailbox) -> String {
        let name = mailbox.name
        guard !name.isEmpty else { return mailbox.address }
        let isPlain =
            name.count <= 60 && !needsEncoding(name) && !name.contains(where: #""\"#.contains)
        return "\(isPlain ? "\"\(name)\"" : encodedWords(name)) <\(mailbox.address)>"
    }

    private var attachment: [String] {
        let type =
            sheet == nil
            ? "text/csv; charset=utf-8"
            : "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"
        // A file name that needs escaping is written in the form of RFC 2231, `filename*=`.
        let safe = String(
            message.document.attachment.oneLine.suffix(60).map { "/\\".contains($0) ? "_" : $0 }
        )
        let name =
            safe.inURL == safe
            ? "filename=\"\(safe)\"" : "filename*=UTF-8''\(safe.truncated(to: 250).inURL)"
        let file = sheet ?? message.document.csv
        let head = [
            "Content-Type: \(type)", "Content-Disposition: attachment; \(name)",
            "Content-Transfer-Encoding: base64", "",
        ]
        return head + file.slices(ofAtMost: Self.base64LineBytes).map { Base64.text(Array($0)) }
    }

    /// Joins `parts` with a boundary containing `=_`, which neither transfer encoding can produce.
    private static func multipart(_ kind: String, _ parts: [[String]]) -> [String] {
        let header = ["Content-Type: multipart/\(kind); boundary=\"=_\(kind)\"", ""]
        let body = parts.flatMap { ["--=_\(kind)"] + $0 }
        return header + body + ["--=_\(kind)--"]
    }

    /// The lines of a `text/KIND` MIME part that holds `text` as quoted-printable.
    private static func part(_ kind: String, _ text: String) -> [String] {
        var lines = [
            "Content-Type: text/\(kind); charset=utf-8",
            "Content-Transfer-Encoding: quoted-printable", "",
        ]
        for source in text.utf8Bytes.split(separator: 0x0A, omittingEmptySubsequences: false) {
            var line = ""
            for (index, byte) in source.enumerated() {
                if line.utf8.count > softBreakColumn {
                    lines.append(line + "=")
                    line = ""
                }
                let isInnerSpace = byte == 0x20 && index + 1 < source.count
                let isPrintable = (0x21...0x7E).contains(byte) && byte != UInt8(ascii: "=")
                let isPlain = isInnerSpace || isPrintable
                line +=
                    isPlain ? String(Unicode.Scalar(byte)) : "=" + [byte].hexadecimal.uppercased()
            }
            lines.append(line)
        }
        return lines
    }

    private static func encoded(_ line: String) -> String {
        needsEncoding(line) ? encodedWords(line) : line
    }

    private static func needsEncoding(_ line: String) -> Bool {
        !line.allSatisfy(\.isASCII) || line.contains("=?")
    }

    private static func encodedWords(_ line: String) -> String {
        Array(line.unicodeScalars).slices(ofAtMost: scalarsPerWord)
            .map { "=?UTF-8?B?\(Base64.text($0.flatMap(\.utf8)))?=" }.joined(separator: "\r\n ")
    }
}

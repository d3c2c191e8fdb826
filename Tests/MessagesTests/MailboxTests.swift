// Which senders and recipients a mail may have.

import Testing
import Vocabulary

@testable import Messages

@Suite struct `A mailbox` {
    private func headers(from sender: String, to recipient: String = "ada@x.example") -> [String] {
        let way = channel(.mail, ["url": "smtp://127.0.0.1:9", "from": .string(sender)])
        let text = way.request(message(to: recipient), at: start).body
        return String(decoding: text, as: UTF8.self).split(separator: "\r\n").map(String.init)
    }

    @Test(arguments: [
        ("ada@bücher.example", "ada@xn--bcher-kva.example"),
        ("Ada@BÜCHER.example", "Ada@xn--bcher-kva.example"),
        ("li@例子.中国", "li@xn--fsqu00a.xn--fiqs8s"), ("ada@faß.example", "ada@xn--fa-hia.example"),
        ("ivan@пример.испытание", "ivan@xn--e1afmkfd.xn--80akhbyknj4f"), ("root", "root"),
    ])
    func `has its domain in ASCII`(written: String, sent: String) {
        #expect(Channel.sendmail.validationError(ofRecipient: written) == nil)
        #expect(headers(from: "rota@x.example", to: written).contains("To: \(sent)"))
    }

    @Test(arguments: [
        // Only the domain may be non-ASCII, if it needs no normalising (a combining accent and a
        // full-width letter do) and each of its labels fits in 63 bytes once encoded.
        "jürgen@x.example", "ada@bu\u{308}cher.example", "ada@ü\r\nb.example", "ada@ü b.example",
        "ada@ｘ.example", "ada@ü@x.example", "Ada <ada@x.example>",
        "ada@" + String(repeating: "ü", count: 60),
    ])
    func `is refused as a recipient unless it is one unambiguous address`(written: String) {
        #expect(Channel.sendmail.validationError(ofRecipient: written) != nil)
    }

    @Test(arguments: [
        // A name is quoted, or encoded in Base64 if it has a quote or is not ASCII.
        ("Rota <rota@x.example>", #""Rota" <rota@x.example>"#),
        (#""Shop, Inc." <rota@x.example>"#, #""Shop, Inc." <rota@x.example>"#),
        ("商店 <rota@x.example>", "=?UTF-8?B?5ZWG5bqX?= <rota@x.example>"),
        (#"a"b <rota@x.example>"#, "=?UTF-8?B?YSJi?= <rota@x.example>"),
        ("<rota@x.example>", "rota@x.example"),
    ])
    func `of a sender may have a name`(written: String, header: String) {
        let lines = headers(from: written)
        #expect(lines.first == "From: \(header)")
        // The message ID ends with the sender's domain, without the rest of the mailbox.
        #expect(lines.contains { $0.hasPrefix("Message-ID: <") && $0.hasSuffix("@x.example>") })
    }

    @Test(arguments: [
        "Rota\r\nBcc: b@x.example <a@x.example>", "Rota <a b>", "Rota <>", "Rota a@b",
    ])
    func `of a sender cannot inject a header`(written: String) {
        #expect(Mailbox(sender: written) == nil)
    }
}

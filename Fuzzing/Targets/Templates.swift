// A template and a value for all of its places, apart by a line `---`; then the message that they
// make, as every type of channel sends it.

internal import Documents
import Fields
internal import Messages
internal import Vocabulary

func fuzzTemplates(_ bytes: [UInt8]) {
    let parts = bytes.split(separator: Array("\n---\n".utf8), maxSplits: 1)
    let text = String(decoding: parts.first ?? [], as: UTF8.self)
    let value = String(decoding: parts.dropFirst().first ?? [], as: UTF8.self)
    let template: TaskTemplate
    do throws(ValidationError) {
        template = try MessageTemplate.parse(text)
    } catch {
        check(text.utf8.contains("{{".utf8), "a text without braces is refused: \(error)")
        return check(error.detail.utf8.count < 1_000, "a long refusal: \(error)")
    }
    let names = template.names + template.secrets.map { "secret." + $0 }
    let values = Dictionary(names.map { ($0, value) }) { first, _ in first }
    checkFilling(template, values, value)
    check(template.isPlain == ((try? template.filled(with: [:])) != nil), "a value is not missed")

    let spec: Value = [
        "title": .string(text), "text": .string(text), "code": .string(text),
        "fields": ["field": .string(text)], "people": [.string(text)],
        "links": ["link": .string("https://rota.example/" + text)],
    ]
    guard
        var document = try? MessageTemplate(TemplateSpec(lenient: spec), language: .english)
            .document(values)
    else {
        // The one thing that a value may be refused for is to lead the link elsewhere.
        let hasDot = (text + value).utf8.contains { ".%".utf8.contains($0) }
        return check(hasDot, "a template that was taken makes no message")
    }
    document.table = [["head"], [value]]
    if bytes.count.isMultiple(of: 2) { document.attachment = value }
    let types = ChannelType.allCases
    checkRequest(for: document, to: types[Int(bytes.digest % UInt64(types.count))])
}

/// Values arrive byte for byte, whatever they look like; nothing in them is filled in.
private func checkFilling(_ template: TaskTemplate, _ values: [String: String], _ value: String) {
    let mark = "\u{10FFFD}"
    guard let frame = try? template.filled(with: values, escape: { _ in mark }),
        let bare = try? template.filled(with: values, escape: { _ in "" }),
        let filled = try? template.filled(with: values)
    else { return check(false, "a template asks for more than it says") }
    guard !bare.utf8.contains(mark.utf8) else { return }
    let wanted = Array(frame.utf8).replacing(mark.utf8, with: value.utf8)
    check(Array(filled.utf8) == wanted, "a value was changed: \(filled)")
}

private func checkRequest(for document: MessageDocument, to type: ChannelType) {
    let spec: Value = [
        "type": .string(type.rawValue), "url": "https://chat.example/hook", "secret": "secret",
        "user": "user", "from": "rota@example.com", "template_code": "T1",
        "variables": ["what": "{{title}}"], "headers": ["X-Title": "{{title}}"],
        "body": #"{"text": "{{text}}", "field": "{{field.field}}"}"#,
    ]
    guard let channel = Channel(spec) else { return check(false, "no channel of \(type)") }
    let address = MessageAddress(channel: "channel", recipient: "ada@example.com")
    let message = Message(key: [], tenant: "shop", to: address, document, at: .epoch)
    let request = channel.request(message, at: .epoch)
    check(request.url.utf8.allSatisfy { (0x21...0x7E).contains($0) }, "\(type): \(request.url)")
    check(
        request.headers.allSatisfy { $0.value == $0.value.sanitized },
        "\(type): \(request.headers)"
    )
    if type.medium == .mail { return checkMail(request.body) }
    guard request.headers.contains(where: { $0.value.hasPrefix("application/json") }) else {
        return
    }
    guard let body = try? JSON.parse(request.body, limit: .max) else {
        return check(false, "\(type) is sent no JSON: \(request.text)")
    }
    // The only markup is the channel's own: one link, a mention, and Telegram's title and blocks.
    let tags = body.text("text").utf8.count { $0 == UInt8(ascii: "<") }
    if type == .slack { check(tags <= 2, "markup got through: \(request.text)") }
    if type == .telegram {
        check(tags <= 8, "markup got through: \(request.text)")
        check(body.text("text").utf16.count <= 4_096, "more than Telegram takes")
    }
}

/// - SeeAlso: RFC 5322, sections 2.1.1 and 2.3.
private func checkMail(_ bytes: [UInt8]) {
    let lines = bytes.split(separator: [0x0D, 0x0A], omittingEmptySubsequences: false)
    for line in lines {
        let shown = String(decoding: line, as: UTF8.self)
        check(line.count <= 998, "a line of \(line.count) bytes")
        check(line.allSatisfy { (0x20...0x7E).contains($0) }, "not plain ASCII: \(shown)")
    }
    let headers = lines.prefix { !$0.isEmpty }.filter { $0.first != 0x20 }
    check(headers.count == 8, "a mail with \(headers.count) headers")
}

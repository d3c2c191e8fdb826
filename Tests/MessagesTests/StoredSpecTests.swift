// Channels and templates as the list has them, whichever release wrote them.

import Fields
import Testing
import Vocabulary

@testable import Messages

@Suite struct `A stored spec` {
    @Test func `of a template lets a language change a part, keep it, or leave it out`() throws {
        let spec = TemplateSpec(lenient: [
            "title": "t", "text": "x", "code": "c", "fields": ["Node": "n"],
            "languages": ["zh": ["title": "题", "code": .null, "fields": .null]],
        ])
        let document = try MessageTemplate(spec, language: .chinese).document([:])
        #expect(document == MessageDocument(title: "题", text: "x"))
        #expect(try MessageTemplate(spec, language: .english).document([:]).code == "c")
    }

    @Test func `of a channel that lacks its secrets is not used for jobs' mail`() {
        let mail: Value = ["type": "mail", "url": "smtp://a.example:25", "from": "r@a.example"]
        var rules = MessageRules()
        let lost: Value = ["spec": mail, "sealed": .string(Channel.lostCiphertext)]
        rules.add(ObjectKey(tenant: "t", kind: .channel, name: "a"), body: lost)
        #expect(rules.mailChannel == nil)
        rules.add(ObjectKey(tenant: "t", kind: .channel, name: "b"), body: ["spec": mail])
        #expect(rules.mailChannel?.key.name == "b")
    }

    @Test func `of a channel is written back with an empty secret`() {
        let spec: Value = ["type": "webhook", "url": "https://a.example/x", "secret": ""]
        #expect(ChannelSpec(lenient: spec).encoded == spec)
    }

    @Test func `of a channel keeps no secret if a later release's field is dropped`() {
        let spec: Value = ["type": "webhook", "url": "sealed:https://a.example"]
        // The first spec is the edited one. `rate` is harmless, but the unknown `proxy` may matter.
        #expect(Channel.keepsSecrets(spec.with(["rate": 5]), of: spec))
        #expect(!Channel.keepsSecrets(spec, of: spec.with(["proxy": "https://b.example"])))
    }
}

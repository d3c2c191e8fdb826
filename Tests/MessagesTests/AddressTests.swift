import Fields
import Testing
import Vocabulary

@testable import Messages

@Suite struct `The addresses of messages` {
    private let rooms = channel(
        .http,
        ["url": "https://chat.example/rooms/{{to}}/say?k={{field.k}}"]
    )

    @Test func `keep a recipient within their segment of a channel's path`() {
        let request = rooms.request(message(to: ".."), at: start)
        #expect(request.url.isEmpty)
        #expect(request.refusal?.hasPrefix("{{to}} would put . or ..") == true)
        let sound = rooms.request(message(to: "a/b"), at: start)
        #expect(sound.url == "https://chat.example/rooms/a%2Fb/say?k=")
        #expect(sound.refusal == nil)
    }

    @Test(arguments: [
        // In each URL, a value from the message could change the scheme, host or port.
        "https://{{to}}/say", "https://{{to}}.chat.example/", "https://chat.example{{field.k}}/",
        "https://chat.example:{{to}}/", "https:///{{to}}/", "https://ada@{{ to }}/", "{{to}}/say",
        "https://chat.example{{field.a/b}}/", "http{{to}}://chat.example/",
    ])
    func `do not choose the host that gets a secret`(url: String) {
        let request = channel(.http, ["url": .string(url), "secret": "s"])
            .request(message(to: "b"), at: start)
        #expect(request.url.isEmpty && request.headers.isEmpty)
        #expect(request.refusal?.hasPrefix("url: a message could choose the host") == true)
    }

    @Test func `cannot choose the host by a Host header, or in a URL that is the secret`() {
        let header: Value = [
            "url": "https://a.example", "secret": "s", "headers": ["HOST": "{{to}}"],
        ]
        #expect(channel(.http, header).errorInHost?.field == "headers")
        #expect(channel(.http, ["url": "https://{{to}}/key"]).errorInHost?.field == "url")
    }

    @Test(arguments: [
        // A message cannot choose these hosts: `{{to}}` is only in the user name, path or query,
        // and `{{secret}}` and `{{tenant}}` are the same for every message.
        ("https://{{to}}:{{secret}}@chat.example/{{to}}", "s", "https://b:s@chat.example/b"),
        ("https://{{secret}}.{{tenant}}.example?to={{to}}", "s", "https://s.acme.example?to=b"),
    ])
    func `are filled in where no secret can leak`(url: String, secret: String, filled: String) {
        let way = channel(.http, ["url": .string(url), "secret": .string(secret)])
        #expect(way.request(message(to: "b"), at: start).url == filled)
    }

    @Test func `keep a value within its segment of a link`() throws {
        let template = MessageTemplate(
            TemplateSpec(lenient: [
                "links": ["Order": "https://shop.example/orders/{{parameters.id}}"]
            ]),
            language: .english
        )
        #expect(throws: ValidationError.self) {
            try template.document(["parameters.id": ".."])
        }
        for id in ["7", ""] {
            let links = try template.document(["parameters.id": id]).links
            #expect(links.map(\.value) == ["https://shop.example/orders/" + id])
        }
    }

    @Test func `have no json names, since channels escape by themselves`() {
        #expect(throws: ValidationError.self) { try Channel.parse("{{json.job}}") }
        #expect(throws: ValidationError.self) {
            try MessageTemplate.parse("{{json.job}}")
        }
    }
}

import Testing
import Vocabulary

@testable import Messages

@Suite struct `The addresses of messages` {
    private let rooms = channel(
        .http,
        ["url": "https://chat.example/rooms/{{to}}/say?k={{field.k}}"]
    )

    @Test func `keep a recipient within his segment of a channel's path`() {
        let request = rooms.request(message(to: ".."), at: start)
        #expect(request.url.isEmpty)
        #expect(request.refusal?.hasPrefix("{{to}} would put . or ..") == true)
        let sound = rooms.request(message(to: "a/b"), at: start)
        #expect(sound.url == "https://chat.example/rooms/a%2Fb/say?k=")
        #expect(sound.refusal == nil)
    }

    @Test func `keep a value within its segment of a link`() throws {
        let template = MessageTemplate(
            ["links": ["Order": "https://shop.example/orders/{{parameters.id}}"]],
            language: "en"
        )
        #expect(throws: TaskTemplate.Flaw.self) { try template.document(["parameters.id": ".."]) }
        for id in ["7", ""] {
            let links = try template.document(["parameters.id": id]).links
            #expect(links.map(\.value) == ["https://shop.example/orders/" + id])
        }
    }

    @Test func `have no json names, since channels escape by themselves`() {
        #expect(throws: TaskTemplate.Flaw.self) { try Channel.parse("{{json.job}}") }
        #expect(throws: TaskTemplate.Flaw.self) { try MessageTemplate.parse("{{json.job}}") }
    }
}

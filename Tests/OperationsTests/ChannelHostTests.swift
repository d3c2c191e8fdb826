import Operations
import Testing
import Vocabulary

@Suite struct `A channel whose host a message would choose` {
    @Test func `is refused when it is written`() async throws {
        let shop = try ServiceFixture()
        func apply(_ url: Value) async throws {
            let spec: Value = ["type": "http", "url": url, "secret": "hunter2"]
            let manifest: Value = ["kind": "channel", "name": "chat", "spec": spec]
            _ = try await shop.operations.manifests.apply([manifest], as: .editor)
        }
        try await apply("https://chat.example/{{to}}/say")
        let problem = await #expect(throws: Problem.self) {
            try await apply("https://{{to}}.chat.example/say")
        }
        #expect(problem?.errors.map(\.pointer) == ["#/items/0/spec/url"])
        #expect(problem?.errors.first?.detail.hasPrefix("a message could choose the host") == true)
    }
}

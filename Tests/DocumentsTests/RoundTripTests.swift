import Documents
import Testing
import Vocabulary

@Suite struct `A document that is written` {
    @Test func `has the same bytes for zero of either sign`() {
        #expect(JSON.bytes(.number(-0.0)) == JSON.bytes(.number(0)))
    }

    @Test(arguments: [900, 1_000, 1_001, 1_024, 1_025, 5_000], ["k", "é", "\u{1}"])
    func `as YAML is read back, however long its keys are`(count: Int, letter: String) throws {
        let key = String(repeating: letter, count: count)
        let inner: Value = .object([key: "one\ntwo\n", "z": .object([key: [1, 2]])])
        let value: Value = .object([key: inner, "list": [inner, .object([key: .null])]])
        #expect(try YAML.parse(Array(YAML.text(value).utf8)) == [value])
    }
}

@Suite struct `Advice on a value that needs quotes` {
    @Test(arguments: [("a: @b\r\n", "@b"), ("a: @b\tc", "@bU+0009c")])
    func `has no control characters`(text: String, shown: String) throws {
        let error = try #require(throws: DocumentError.self) { try YAML.parse(Array(text.utf8)) }
        #expect(error.message == error.message.plain)
        #expect(error.message.hasSuffix("write \"\(shown)\""))
    }
}

import Documents
import TestSupport
import Testing
import Vocabulary

@Suite struct `A document that is written` {
    @Test func `has the same bytes for zero of either sign`() {
        #expect(JSON.bytes(.number(-0.0)) == JSON.bytes(.number(0)))
    }

    /// The writer marks a key as long above 1,000; YAML requires that above 1,024 characters.
    @Test(arguments: [900, 1_000, 1_001, 1_024, 1_025, 5_000], ["k", "é", "\u{1}"])
    func `as YAML is read back, however long its keys are`(count: Int, letter: String) throws {
        let key = String(repeating: letter, count: count)
        let inner: Value = .object([key: "one\ntwo\n", "z": .object([key: [1, 2]])])
        let value: Value = .object([key: inner, "list": [inner, .object([key: .null])]])
        #expect(try YAML.parse(Array(YAML.text(value).utf8)) == [value])
    }
}

@Suite struct `A text of several lines in YAML` {
    @Test(arguments: [
        // After `|`, `+` keeps all final newlines, `-` keeps none, and 2 is the indentation.
        ("a\n \nb \n", "|\n  a\n   \n  b \n"), ("a\n\n", "|+\n  a\n\n"),
        (" a\n\tb", "|2-\n   a\n  \tb\n"), ("\n", "|2+\n\n"),
        ("a\r\nb\n", #""a\U0000000D\nb\n"\#n"#),
    ])
    func `is a block unless it has control characters`(text: String, written: String) {
        #expect(YAML.text(["k": .string(text)]) == "k: " + written)
    }

    @Test(.tags(.randomized)) func `is read back from its block byte for byte`() throws {
        let pieces = [
            "\n", "\n", " ", "  ", "\t", "a", "#", "---", "...", "- ", ": ", "\u{A0}", "\u{301}",
        ]
        for seed in UInt64(0)..<2_000 {
            var random = SeededGenerator(seed: seed)
            var drawn = (0..<seed % 8).compactMap { _ in pieces.randomElement(using: &random) }
            drawn.insert("\n", at: Int.random(in: 0...drawn.count, using: &random))
            let text = Value.string(drawn.joined())
            let values: [Value] = [["a": text, "b": [text, [text], ["c": text]]], [text]]
            let written = values.map { "---\n" + YAML.text($0) }.joined()
            let read = try? YAML.parse(Array(written.utf8))
            // The absence of quotes shows that every text was written as a block.
            try #require(!written.contains("\""), "seed \(seed):\n\(written)")
            try #require(
                read?.map { JSON.bytes($0) } == values.map { JSON.bytes($0) },
                "seed \(seed):\n\(written)"
            )
        }
    }
}

@Suite struct `Advice on a value that needs quotes` {
    @Test(arguments: [("a: @b\r\n", "@b"), ("a: @b\tc", "@bU+0009c")])
    func `has no control characters`(text: String, shown: String) throws {
        let error = try #require(throws: DocumentError.self) { try YAML.parse(Array(text.utf8)) }
        #expect(error.message == error.message.sanitized)
        #expect(error.message.hasSuffix("write \"\(shown)\""))
    }
}

import Documents
import RotaCLI
import Testing
import Vocabulary

@Suite struct `Documents on a terminal` {
    @Test(
        arguments: [OutputFormat.json, .jsonl, .yaml],
        ["\u{1B}", "\u{7F}", "\u{85}", "\u{9B}", "\u{202E}", "\u{2066}"]
    )
    func `contain no control sequences, and keep their meaning`(
        format: OutputFormat,
        control: String
    ) throws {
        let value = Value.object([
            "a\(control)": .string("失败\(control)[2J"), "lines": .string("one\n\\\(control)\n"),
        ])
        let text = try #require(format.text(of: value, as: []))
        #expect(!text.unicodeScalars.contains { $0.isControl && $0 != "\n" })
        #expect(text.contains("失败"))
        let bytes = Array(text.utf8)
        #expect(try (format == .yaml ? YAML.parse(bytes) : [JSON.parse(bytes)]) == [value])
    }

    @Test func `leave unchanged the bytes that digests are computed from`() {
        #expect(JSON.bytes("\u{9B}\u{202E}") == Array("\"\u{9B}\u{202E}\"".utf8))
    }
}

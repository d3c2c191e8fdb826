import Testing
import Vocabulary

@Suite struct BytePatternTests {
    private func isFound(_ pattern: String, in text: String) throws -> Bool {
        try BytePattern(pattern).isFound(in: Array(text.utf8))
    }

    @Test(arguments: [
        (#"\bok\b"#, "ok", true), (#"\bok\b"#, "is ok.", true), (#"\bok\b"#, "broken", false),
        (#"\b"#, "", false), ("^a.*?c$", "abcbc", true), ("^a+?$", "", false),
    ])
    func `supports word boundaries and lazy repetitions`(
        pattern: String,
        text: String,
        isFound: Bool
    ) throws {
        #expect(try BytePattern(pattern).isFound(in: Array(text.utf8)) == isFound)
        #expect(try BytePattern(pattern).usesNewerSyntax)
    }

    @Test func `a pattern is found where it is, and nowhere else`() throws {
        for (pattern, text, expected) in [
            ("ok", "all ok here", true), ("ok", "o k", false), ("", "", true), ("", "x", true),
            ("^ok$", "ok", true), ("^ok$", "ok ", false), ("^ok$", " ok", false), ("^$", "", true),
            ("a.c", "abc", true), ("a.c", "a\nc", false), ("a\\.c", "abc", false),
            ("a|bc|d", "xbcx", true), ("a|bc|d", "b", false), ("^(a|b)*$", "abab", true),
            ("^(a|b)*$", "abc", false), ("ab+c", "abbbc", true), ("ab+c", "ac", false),
            ("ab?c", "ac", true), ("^a{2,3}$", "aa", true), ("^a{2,3}$", "aaaa", false),
            ("^a{2,}$", "aaaaa", true), ("^a{2}$", "a", false), ("^a{2}$", "aa", true),
            ("[a-c]x", "bx", true), ("[^a-c]x", "bx", false), ("[]a]", "]", true),
            ("[a-]", "-", true), ("[\\d_]{3}", "1_2", true), ("\\w+@\\w+", "me@here", true),
            ("\\S\\s\\S", "a b", true), ("(?i)oK", "xOkx", true), ("oK", "ok", false),
            ("(?i)[^a]", "aA", false), ("(?i)[a]", "A", true),
            ("\"status\": *\"(up|ready)\"", #"{"status":  "ready"}"#, true),
            ("ünï", "xünïx", true), ("(?:ab){2}", "abab", true), ("(){1000}", "", true),
        ] {
            #expect(try isFound(pattern, in: text) == expected, "\(pattern) in \(text)")
        }
    }

    @Test func `patterns that make backtracking engines explode take no longer`() throws {
        let text = String(repeating: "a", count: 20_000)
        #expect(try !isFound("^(a+)+$", in: text + "b"))
        #expect(try !isFound("^(a|aa)*$", in: text + "b"))
        // These two patterns are refused because they expand beyond the limit of 1,000 steps.
        #expect(throws: ValidationError.self) {
            try BytePattern("((a{100}){100}){100}")
        }
        #expect(throws: ValidationError.self) {
            try BytePattern("((((){1000}){1000}b){1000}){9}")
        }
        // Groups may nest only 20 deep.
        let deep = String(repeating: "(", count: 50) + String(repeating: ")", count: 50)
        #expect(throws: ValidationError.self) { try BytePattern(deep) }
    }

    @Test func `an invalid pattern gives an error with its position`() {
        for text in [
            "(", ")", "[", "[a", "*", "a**", "a{", "a{x}", "a{3,2}", "\\", "\\q", "[z-a]", "[ä]",
            "(?=a)", "a{2}{3}", "|*",
        ] {
            let validationError = #expect(throws: ValidationError.self, "\(text)") {
                try BytePattern(text)
            }
            #expect(validationError?.detail.hasPrefix("character ") == true, "\(text)")
        }
    }

    @Test func `a template is filled with values, which are never templates themselves`() throws {
        // `{{open}}` stands for a literal `{{`.
        let template = try TaskTemplate("a {{job}}/{{ instant }} {{open}}x}} {{secret.P}}")
        let values = ["job": "{{run}}", "instant": "T", "secret.P": "s"]
        #expect(try template.filled(with: values) == "a {{run}}/T {{x}} s")
        #expect(template.secrets == ["P"] && !template.isPlain)
        #expect(try TaskTemplate("plain } { }}").filled(with: [:]) == "plain } { }}")
        #expect(throws: ValidationError.self) { try template.filled(with: [:]) }
        for text in ["{{", "{{nope}}", "{{secret.}}", "{{}}", "x {{job"] {
            #expect(throws: ValidationError.self, "\(text)") { try TaskTemplate(text) }
        }
        let url = try TaskTemplate("/x/{{job}}?a=b")
        let escaped = try url.filled(
            with: ["job": "a/b &ü"],
            escape: TaskTemplate.escapedForURL
        )
        #expect(escaped == "/x/a%2Fb%20%26%C3%BC?a=b")
    }
}

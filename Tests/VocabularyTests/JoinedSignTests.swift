import Testing
import Vocabulary

/// Swift treats a character with a combining accent as a different one, but a shell does not.
@Suite struct `A character with a combining mark` {
    /// U+0301 joins the character before it, and U+0600 the one after it: here, the quote.
    @Test(arguments: [("", "\u{301}"), ("\u{600}", "")])
    func `cannot end the quotes of a shell's word`(before: String, after: String) {
        let quoted = "\(before)'\(after); id".shellQuoted
        #expect(Array(quoted.utf8) == Array("'\(before)'\\''\(after); id'".utf8))
    }

    @Test func `does not make a refusal long`() throws {
        let name = "a" + String(repeating: "\u{301}", count: 5_000)
        let validationError = try #require(throws: ValidationError.self) {
            try TaskTemplate("{{\(name)}}")
        }
        #expect(validationError.detail.utf8.count < 400)
    }
}

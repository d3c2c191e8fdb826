import Testing
import Vocabulary

@Suite struct LineSearchTests {
    @Test(arguments: [
        "ab", "^a", "b$", "^$", "\\bab\\b", "(?i)A+ b", "a.*b", "a{2,3}|^b ", "[^a]$",
    ])
    func `finds the line that the pattern finds, for any chunk boundaries`(text: String) throws {
        let pattern = try BytePattern(text)
        let (start, alphabet) = (try LineSearch(text), Array("ab \n".utf8))
        // Read in base 4, the numbers give every text of six characters from the alphabet.
        for number in 0..<4_096 {
            let input = (0..<6).map { alphabet[number >> (2 * $0) & 3] }
            var lines = input.split(separator: 0x0A, omittingEmptySubsequences: false)
            if lines.last?.isEmpty == true { lines.removeLast() }
            var search = start
            // The text is split at one of its seven positions, which varies with the number.
            search.read(Array(input[..<(number % 7)]))
            search.read(Array(input[(number % 7)...]))
            let expected = lines.firstIndex { pattern.isFound(in: $0) }.map { $0 + 1 }
            try #require(search.matchingLine == expected, "\(input)")
        }
    }

    @Test func `refuses a pattern whose table would be huge`() throws {
        #expect(throws: ValidationError.self) { try LineSearch("a.{30}b") }
        _ = try LineSearch(
            "(?i)\\b(error|fatal|exception|traceback|permission denied|ORA-[0-9]{5})\\b"
        )
    }
}

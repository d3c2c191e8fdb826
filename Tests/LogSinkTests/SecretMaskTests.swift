// Secrets do not get into a log, in whatever pieces they are printed.

import LogSink
import TestSupport
import Testing
import Vocabulary

@Suite struct SecretMaskTests {
    private func masked(_ text: String, _ secrets: [String], piece: Int = .max) -> String {
        var filter = SecretFilter(SecretMask(secrets.map { Array($0.utf8) }))
        var output: [UInt8] = []
        var rest = Array(text.utf8)[...]
        while !rest.isEmpty {
            output += filter.redact(Array(rest.prefix(piece)))
            rest = rest.dropFirst(piece)
        }
        return String(decoding: output + filter.end(), as: UTF8.self)
    }

    @Test(arguments: [
        // Each row is the text, the secrets, and the masked text.
        ("the key is hunter2!\n", ["hunter2"], "the key is ***!\n"),
        ("hunter2hunter2", ["hunter2"], "******"),
        // The longer one, also where the shorter is its beginning, middle or end.
        ("a secretive b secret c", ["secret", "secretive"], "a *** b *** c"),
        ("xsecretx", ["secret", "xsecretx"], "***"),
        ("xsecrety", ["secret", "xsecretx"], "x***y"),
        // What overlaps is covered as one.
        ("--abcdef--", ["abcd", "cdef"], "--***--"),
        ("aaaaaaa b", ["aaaa"], "*** b"),
        ("xabcd-", ["xabc", "bcde"], "***d-"),
        ("xabcde-", ["xabc", "bcde"], "***-"),
        // A part of a secret, or a secret broken by a newline, is not masked.
        ("hunter hunte\nr2", ["hunter2"], "hunter hunte\nr2"),
        // Each line of a secret is masked separately, unless it is shorter than 4 bytes.
        ("BEGIN\nline one\nxy\nline two\n", ["line one\r\nxy\nline two"], "BEGIN\n***\nxy\n***\n"),
        ("abc", ["abc"], "abc"),
        ("nothing", [], "nothing"),
    ])
    func `a secret is replaced`(_ text: String, _ secrets: [String], _ expected: String) {
        #expect(masked(text, secrets) == expected)
        for piece in 1...4 { #expect(masked(text, secrets, piece: piece) == expected, "\(piece)") }
    }

    @Test func `a line is released at its end, and text that cannot be a secret at once`() {
        var filter = SecretFilter(SecretMask([Array("hunter2".utf8)]))
        #expect(filter.redact(Array("say hunt".utf8)) == Array("say ".utf8))
        #expect(filter.redact(Array("ing\n".utf8)) == Array("hunting\n".utf8))
        // Even a complete match is held back until the next byte arrives.
        #expect(filter.redact(Array("hunter2".utf8)) == Array("".utf8))
        #expect(filter.redact(Array("\n".utf8)) == Array("***\n".utf8))
    }

    @Test(.tags(.randomized)) func `masking equals a naive comparison at every position`() {
        for seed in UInt64(0)..<400 {
            var random = SeededGenerator(seed: seed)
            // Two letters, so that everything overlaps.
            func letter() -> UInt8 { .random(in: 0x61...0x62, using: &random) }
            func draw(_ range: ClosedRange<Int>) -> Int { .random(in: range, using: &random) }
            let secrets = (0..<draw(1...5)).map { _ in (0..<draw(4...9)).map { _ in letter() } }
            let text = (0..<200).map { _ in draw(1...12) == 1 ? LogLine.newline : letter() }
            var filter = SecretFilter(SecretMask(secrets))
            var found: [UInt8] = []
            var rest = text[...]
            while !rest.isEmpty {
                let piece = rest.prefix(Int(random.next() % 9) + 1)
                rest = rest.dropFirst(piece.count)
                found += filter.redact(Array(piece))
            }
            #expect(found + filter.end() == Self.covered(text, secrets), "seed \(seed)")
        }
    }

    /// Masks `text` naively, by comparing every secret at every position.
    private static func covered(_ text: [UInt8], _ secrets: [[UInt8]]) -> [UInt8] {
        // The ranges that secrets cover, with those that overlap merged into one.
        var ranges: [Range<Int>] = []
        for end in 1...text.count {
            for secret in secrets where text[..<end].suffix(secret.count) == secret[...] {
                var range = end - secret.count..<end
                while let last = ranges.last, last.upperBound > range.lowerBound {
                    range = min(last.lowerBound, range.lowerBound)..<end
                    ranges.removeLast()
                }
                ranges.append(range)
            }
        }
        var output: [UInt8] = []
        var place = 0
        for range in ranges {
            output += text[place..<range.lowerBound] + Array("***".utf8)
            place = range.upperBound
        }
        return output + text[place...]
    }

    @Test func `the shortest of many secrets is masked, and every line of a long one`() {
        let lines = (0..<300).map { "line \($0) of a key" }
        let secrets =
            (0..<200).map { "a longer secret with the number \($0)" } + ["tiny"]
            + [lines.joined(separator: "\n")]
        #expect(masked("a tiny leak\n", secrets) == "a *** leak\n")
        for line in lines { #expect(masked("x \(line)\n", secrets) == "x ***\n") }
    }

    // A line of more than 4,096 bytes is masked in pieces, and none may be under 4 bytes.
    @Test(arguments: [4_096, 4_097, 4_099, 4_100, 8_192, 10_000])
    func `no piece of a line is left, however long it is`(_ length: Int) {
        let secret = (0..<length).map { "\($0 * 7_919 % 10)" }.joined()
        let text = masked("<\(secret)>\n", [secret])
        #expect(text.hasPrefix("<***") && text.hasSuffix("***>\n"))
        #expect(text.filter(\.isNumber).isEmpty)
    }

    @Test func `many long secrets are found among others like them`() {
        let secrets = (0..<80).map { number in
            Array(repeating: UInt8(0x61), count: 3_000 + number) + Array("\(number)".utf8)
        }
        let mask = SecretMask(secrets)
        var filter = SecretFilter(mask)
        // Every secret is a run of "a" and a number, so this text nearly matches all of them.
        let text = Array(repeating: UInt8(0x61), count: 200_000)
        #expect((filter.redact(text) + filter.end()).count == 200_000)
        #expect(filter.redact(secrets[79] + [LogLine.newline]) == Array("***\n".utf8))
    }
}

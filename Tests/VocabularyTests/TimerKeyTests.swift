import Testing
import Vocabulary

@Suite struct `The key of a timer` {
    /// These include two encodings of é, which `String` treats as equal, and two strings that are
    /// too long for Swift to store inline.
    private static let texts = [
        "", "a", "ab", "b", "\u{E9}", "e\u{301}", "longer than fifteen 1", "longer than fifteen 2",
    ]

    @Test func `is compared byte for byte`() {
        for left in Self.texts {
            for right in Self.texts {
                let isSame = left.utf8.elementsEqual(right.utf8)
                let isBefore = left.utf8.lexicographicallyPrecedes(right.utf8)
                #expect((TimerKey(left) == TimerKey(right)) == isSame)
                #expect((TimerKey(left) < TimerKey(right)) == isBefore)
            }
        }
    }

    @Test func `is hashed after its job and a slash`() {
        for text in Self.texts {
            var hash = StableHash()
            for byte in "job/\(text)".utf8 { hash.add(byte) }
            let expected = TimerHash(Int64(hash.value >> 14))  // It keeps 50 of the 64 bits.
            #expect(TimerID(TimerKey(text), of: UID("job")).keyHash == expected)
        }
    }
}

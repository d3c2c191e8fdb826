/// A uid as a 128-bit number that sorts like the string, for tables that hold millions of them.
package struct UIDBits: Hashable, Comparable, Sendable {
    package let high: UInt64
    package let low: UInt64

    package init(high: UInt64, low: UInt64) {
        self.high = high
        self.low = low
    }

    /// Parses `uid`, or returns `nil` unless it is 32 lower-case hexadecimal digits.
    package init?(_ uid: UID) {
        let bytes = uid.text.utf8.span
        guard bytes.count == 32 else { return nil }
        var (high, low): (UInt64, UInt64) = (0, 0)
        for index in 0..<32 {
            let byte = bytes[index]
            let digit: UInt8
            switch byte {
            case 0x30...0x39: digit = byte - 0x30
            case 0x61...0x66: digit = byte - 0x61 + 10
            default: return nil
            }
            high = high << 4 | low >> 60
            low = low << 4 | UInt64(digit)
        }
        self.init(high: high, low: low)
    }

    package var uid: UID { UID(Digest(high: high, low: low).description) }

    /// Adds the uid's hexadecimal digits to `hash`.
    package func add(to hash: inout StableHash) {
        for quarter in 0..<4 { hash.add(eight: digits(of: quarter)) }
    }

    /// Hashes four uids, with the same results as calling ``add(to:)`` on four new hashes.
    ///
    /// Each step of a hash depends on the previous one, so interleaving four takes half the time.
    package static func hashes(of uids: InlineArray<4, Self>) -> InlineArray<4, StableHash> {
        var hashes = InlineArray<4, StableHash>(repeating: StableHash())
        for quarter in 0..<4 {
            StableHash.add(InlineArray { uids[$0].digits(of: quarter) }, to: &hashes)
        }
        return hashes
    }

    /// Returns eight of the 32 digits, the first in the lowest byte, computed in parallel because a
    /// starting node hashes every uid in its replica.
    private func digits(of quarter: Int) -> UInt64 {
        let half = quarter < 2 ? high : low
        let number = UInt32(truncatingIfNeeded: quarter & 1 == 0 ? half >> 32 : half)
        var digits = UInt64(number.byteSwapped)  // The next steps give each digit its own byte.
        digits = (digits | digits << 16) & 0x0000_FFFF_0000_FFFF
        digits = (digits | digits << 8) & 0x00FF_00FF_00FF_00FF
        digits = (digits >> 4 | digits << 8) & 0x0F0F_0F0F_0F0F_0F0F
        // Adding six carries into the fifth bit exactly for the digits above nine.
        let letters = (digits &+ 0x0606_0606_0606_0606) >> 4 & 0x0101_0101_0101_0101
        return digits &+ 0x3030_3030_3030_3030 &+ letters &* (0x61 - 10 - 0x30)
    }

    package static func < (lhs: Self, rhs: Self) -> Bool {
        (lhs.high, lhs.low) < (rhs.high, rhs.low)
    }
}

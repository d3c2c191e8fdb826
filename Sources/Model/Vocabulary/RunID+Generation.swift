// Generation of run IDs.

extension RunID {
    package static var length: Int { 26 }
    private static let alphabet = Array("0123456789ABCDEFGHJKMNPQRSTVWXYZ".utf8)

    /// Generates a ULID: 48 bits of milliseconds, then 80 random bits.
    package static func make(
        at now: Instant,
        using random: inout some RandomNumberGenerator
    ) -> Self {
        // Draw once per eight characters (40 bits), since each draw may be a system call.
        Self(at: now, random.next(), random.next())
    }

    /// Creates a ULID from the time and the high 40 bits of each of `first` and `second`.
    init(at now: Instant, _ first: UInt64, _ second: UInt64) {
        let time = UInt64(clamping: now.unixMilliseconds)
        let alphabet = Self.alphabet
        let text = unsafe String(unsafeUninitializedCapacity: Self.length) { buffer in
            for index in 0..<10 {
                let digit = time >> UInt64(45 - 5 * index) & 31
                unsafe buffer.initializeElement(at: index, to: alphabet[Int(digit)])
            }
            for index in 0..<16 {
                let bits = index < 8 ? first : second
                let digit = bits >> UInt64(59 - 5 * (index % 8)) & 31
                unsafe buffer.initializeElement(at: 10 + index, to: alphabet[Int(digit)])
            }
            return Self.length
        }
        self.init(text)
    }

    /// Decodes the characters at `range` as a number; returns `nil` if this is not a ULID.
    func number(in range: Range<Int>) -> UInt64? {
        guard text.utf8.count == Self.length else { return nil }
        var number: UInt64 = 0
        for byte in text.utf8.dropFirst(range.lowerBound).prefix(range.count) {
            guard let digit = Self.alphabet.firstIndex(of: byte) else { return nil }
            number = number << 5 | UInt64(digit)
        }
        return number
    }
}

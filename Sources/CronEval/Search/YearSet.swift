/// A subset of the years 1969 to 2199, compact enough to be stored inline.
///
/// 1969 is there for places west of Greenwich, where the epoch is still New Year's Eve; only a
/// schedule without a year field selects it.
struct YearSet: Equatable, Sendable {
    static let first = 1969
    static let last = 2199

    private(set) var words = SIMD4<UInt64>()

    /// All 231 years from 1969 to 2199.
    static var all: Self { Self(words: SIMD4(.max, .max, .max, (1 << 39) - 1)) }

    mutating func insert(_ year: Int) {
        let offset = year - Self.first
        words[offset >> 6] |= 1 << UInt64(offset & 63)
    }

    func contains(_ year: Int) -> Bool {
        let offset = year - Self.first
        guard (0...Self.last - Self.first).contains(offset) else { return false }
        return words[offset >> 6] >> UInt64(offset & 63) & 1 == 1
    }

    /// The first year after `year`, or `nil`.
    func first(after year: Int) -> Int? {
        let offset = max(0, year + 1 - Self.first)
        guard offset <= Self.last - Self.first else { return nil }
        var word = words[offset >> 6] & (.max << UInt64(offset & 63))
        var index = offset >> 6
        while word == 0 {
            index += 1
            guard index < 4 else { return nil }
            word = words[index]
        }
        return Self.first + (index << 6) + word.trailingZeroBitCount
    }

    /// The last year before `year`, or `nil`.
    func last(before year: Int) -> Int? {
        let offset = min(Self.last, year - 1) - Self.first
        guard offset >= 0 else { return nil }
        var word = words[offset >> 6] & (.max >> UInt64(63 - (offset & 63)))
        var index = offset >> 6
        while word == 0 {
            index -= 1
            guard index >= 0 else { return nil }
            word = words[index]
        }
        return Self.first + (index << 6) + 63 - word.leadingZeroBitCount
    }
}

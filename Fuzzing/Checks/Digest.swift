// Chance that follows from the input, so that a find can be repeated.

extension Sequence<UInt8> {
    /// A number that differs from input to input.
    var digest: UInt64 {
        reduce(0xcbf2_9ce4_8422_2325) { ($0 ^ UInt64($1)) &* 0x100_0000_01b3 }
    }
}

/// Splits a stream into lines, which may span several chunks, and looks at each byte once.
package struct LineSplitter: Sendable {
    /// The incomplete last line received so far.
    package private(set) var rest: [UInt8] = []

    package init() {}

    /// The lines that `bytes` complete, without their newlines.
    ///
    /// - Complexity: O(`bytes`), amortised.
    package mutating func lines(endedBy bytes: [UInt8]) -> [[UInt8]] {
        var lines: [[UInt8]] = []
        var start = 0
        while let end = bytes.firstIndex(of: 0x0A, in: start..<bytes.count) {
            rest += bytes[start..<end]
            lines.append(exchange(&rest, with: []))
            start = end + 1
        }
        rest += bytes[start...]
        return lines
    }
}

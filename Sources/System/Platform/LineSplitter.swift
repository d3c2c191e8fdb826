// Cuts bytes into lines, in whatever pieces they come.

internal import Glibc

/// Finds the lines of a stream, and looks at each byte once.
package struct LineSplitter: Sendable {
    /// The incomplete last line received so far.
    package private(set) var rest: [UInt8] = []
    /// How many bytes have been searched for a newline.
    package private(set) var searched = 0

    package init() {}

    /// The lines that `bytes` complete, without their newlines.
    ///
    /// - Complexity: O(`bytes`), amortised.
    package mutating func lines(endedBy bytes: [UInt8]) -> [[UInt8]] {
        var lines: [[UInt8]] = []
        var start = 0
        while let length = lengthOfLine(in: bytes[start...]) {
            rest += bytes[start..<(start + length)]
            lines.append(exchange(&rest, with: []))
            start += length + 1
        }
        rest += bytes[start...]
        return lines
    }

    private mutating func lengthOfLine(in bytes: ArraySlice<UInt8>) -> Int? {
        let length = unsafe bytes.withUnsafeBytes { buffer -> Int? in
            guard let base = buffer.baseAddress, let end = unsafe memchr(base, 0x0A, buffer.count)
            else { return nil }
            return unsafe base.distance(to: UnsafeRawPointer(end))
        }
        searched += length.map { $0 + 1 } ?? bytes.count
        return length
    }
}

internal import Glibc

/// Reads a file of any size line by line, any number of times, even if it is replaced meanwhile.
package final class LineFile {
    private let path: String
    /// The open file; `nil` for standard input.
    private let descriptor: Int32?
    /// All that was read from standard input, since a pipe cannot be read twice.
    private var kept: [UInt8] = []
    /// Where the next line begins, in bytes; set it to read from elsewhere.
    package var offset = 0

    package init(path: String) throws(SystemError) {
        // Without NONBLOCK, opening a pipe would wait for a writer.
        descriptor = try Descriptor.open(path, O_RDONLY | O_NONBLOCK)
        self.path = path
    }

    /// Reads standard input, and keeps it in memory.
    package init() { (path, descriptor) = ("standard input", nil) }

    deinit {
        if let descriptor { close(descriptor) }
    }

    /// The next line with its newline; empty at the end of the file.
    ///
    /// A line has no newline if the file ends before one, or if it is cut at `limit` bytes.
    package func next(limit: Int) throws(SystemError) -> [UInt8] {
        var line: [UInt8] = []
        var buffer = [UInt8](repeating: 0, count: 65_536)
        while line.last != 0x0A, line.count < limit {
            let wanted = min(buffer.count, limit - line.count)
            let count = try read(wanted, into: &buffer)
            if count == 0 { break }
            let end = buffer.firstIndex(of: 0x0A, in: 0..<count).map { $0 + 1 } ?? count
            line += buffer[..<end]
            offset += end
        }
        return line
    }

    /// Reads at most `wanted` bytes at ``offset``, and returns their number; 0 at the end.
    private func read(_ wanted: Int, into buffer: inout [UInt8]) throws(SystemError) -> Int {
        if let descriptor {
            let count = uninterrupted { unsafe pread(descriptor, &buffer, wanted, offset) }
            return try checked(count, to: "read \(path)")
        }
        if offset == kept.count { kept += try Terminal.read(limit: wanted) }
        let part = kept.dropFirst(offset).prefix(wanted)
        buffer.replaceSubrange(..<part.count, with: part)
        return part.count
    }
}

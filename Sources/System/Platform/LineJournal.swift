internal import CLinux
internal import Glibc

/// An append-only file of lines with one writer; it survives a crash of the process, not the host.
///
/// Nothing is synced to disk. A crash or a full disk during a write may leave a partial line, so
/// every entry starts on a new line.
package final class LineJournal {
    private static let newline: UInt8 = 0x0A

    package let path: String
    /// The size of the file in bytes.
    package private(set) var size: Int
    private var descriptor: Int32

    /// Opens the file, or creates it; its folder must exist.
    ///
    /// - Throws: ``SystemError`` naming the file.
    package init(path: String) throws(SystemError) {
        self.path = path
        descriptor = try Descriptor.open(path, O_WRONLY | O_CREAT | O_APPEND)
        size = max(0, lseek(descriptor, 0, SEEK_END))
    }

    deinit {
        close(descriptor)
    }

    /// Adds `line`, which must have no newline in it.
    ///
    /// - Throws: ``SystemError`` naming the file; part of the line may be there then.
    package func append(_ line: String) throws(SystemError) {
        try append(contentsOf: [Array(line.utf8)])
    }

    /// Adds `lines` in one system call.
    ///
    /// - Throws: ``SystemError`` naming the file; some of the lines may be there then.
    package func append(contentsOf lines: [[UInt8]]) throws(SystemError) {
        guard !lines.isEmpty else { return }
        var bytes = [Self.newline]
        bytes.reserveCapacity(lines.reduce(1) { $0 + $1.count + 1 })
        for line in lines {
            bytes += line
            bytes.append(Self.newline)
        }
        try put(bytes, to: descriptor)
    }

    /// Reads all non-empty lines.
    package func lines() throws(SystemError) -> [ArraySlice<UInt8>] {
        let bytes = try FileStore.read(path, limit: 1 << 30)
        var (lines, start) = ([ArraySlice<UInt8>](), 0)
        while start < bytes.count {
            let end = bytes.firstIndex(of: Self.newline, in: start..<bytes.count) ?? bytes.count
            if end > start { lines.append(bytes[start..<end]) }
            start = end + 1
        }
        return lines
    }

    /// Keeps only the lines for which `isNeeded` returns true.
    ///
    /// - Complexity: O(``size``), since the file is rewritten and replaced atomically.
    /// - Throws: ``SystemError`` naming the file, which is then unchanged.
    package func shrink(to isNeeded: (ArraySlice<UInt8>) -> Bool) throws(SystemError) {
        let kept = try lines().filter(isNeeded).flatMap { Array($0) + [Self.newline] }
        let draft = path + ".new"
        let next = try Descriptor.create(draft, O_TRUNC | O_APPEND, mode: 0o600)
        let sizeBefore = size
        do throws(SystemError) {
            size = 0  // `put` adds the bytes that it writes.
            try put(kept, to: next)
            guard unsafe rename(draft, path) == 0 else { throw .last(while: "rename \(draft)") }
        } catch {
            size = sizeBefore
            close(next)
            unsafe unlink(draft)
            throw error
        }
        close(descriptor)
        descriptor = next
    }

    package func clear() {
        if ftruncate(descriptor, 0) == 0 { size = 0 }
    }

    private func put(_ bytes: [UInt8], to descriptor: Int32) throws(SystemError) {
        var rest = bytes
        // A write that fills the disk is short and sets no errno; only the next one says why.
        while !rest.isEmpty {
            let count = uninterrupted { unsafe Glibc.write(descriptor, rest, rest.count) }
            guard count > 0 else { throw .last(while: "write \(path)") }
            size += count
            rest.removeFirst(count)
        }
    }
}

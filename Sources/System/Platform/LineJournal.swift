// An append-only file of lines for use after a restart.

internal import CLinux
internal import Glibc

/// A single-writer journal that survives a process crash, but not necessarily a power failure.
///
/// Nothing is synced to disk. A crash or a full disk during a write may leave a partial line, so
/// every entry starts on a new line.
package final class LineJournal {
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
        try put("\n\(line)\n", to: descriptor)
    }

    /// Adds `lines` in one system call.
    ///
    /// - Throws: ``SystemError`` naming the file; some of the lines may be there then.
    package func append(contentsOf lines: [String]) throws(SystemError) {
        if !lines.isEmpty { try put("\n\(lines.joined(separator: "\n"))\n", to: descriptor) }
    }

    /// Reads all non-empty lines.
    package func lines() throws(SystemError) -> [Substring] {
        let bytes = try FileStore.read(path, limit: 1 << 30)
        var splitter = LineSplitter()
        let ended = splitter.lines(endedBy: bytes)
        return (ended + [splitter.rest]).filter { !$0.isEmpty }
            .map { Substring(String(decoding: $0, as: UTF8.self)) }
    }

    /// Keeps only the lines for which `isNeeded` returns true.
    ///
    /// - Complexity: O(``size``), since the file is rewritten and replaced atomically.
    /// - Throws: ``SystemError`` naming the file, which is then unchanged.
    package func shrink(to isNeeded: (Substring) -> Bool) throws(SystemError) {
        let text = try lines().filter(isNeeded).joined(separator: "\n")
        let draft = path + ".new"
        let next = try Descriptor.create(draft, O_TRUNC | O_APPEND, mode: 0o600)
        let sizeBefore = size
        do throws(SystemError) {
            size = 0
            if !text.isEmpty { try put(text + "\n", to: next) }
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

    private func put(_ text: String, to descriptor: Int32) throws(SystemError) {
        var rest = Array(text.utf8)
        // A write that fills the disk is short and sets no errno; only the next one says why.
        while !rest.isEmpty {
            let count = uninterrupted { unsafe Glibc.write(descriptor, rest, rest.count) }
            guard count > 0 else { throw .last(while: "write \(path)") }
            size += count
            rest.removeFirst(count)
        }
    }
}

// A file of any size that takes its place only once it is whole.

internal import CLinux
internal import Glibc

/// A file that is written beside its place; only its owner may read it.
///
/// A draft that was not published is removed with this object.
package final class DraftFile {
    private let path: String
    private let draft: String
    private let descriptor: Int32

    /// Begins the file that is to be at `path`.
    ///
    /// - Throws: ``SystemError``, also if a link, a device or a folder is there: it would be lost.
    package init(for path: String) throws(SystemError) {
        var status = stat()
        if unsafe lstat(path, &status) == 0, status.st_mode & S_IFMT != S_IFREG {
            throw SystemError(code: EINVAL, while: "replace \(path), which is no plain file")
        }
        let draft = "\(path).\(String(UInt32.random(in: 0...UInt32.max), radix: 16)).new"
        let descriptor = unsafe clinux_open(draft, O_WRONLY | O_CREAT | O_EXCL, 0o600)
        guard descriptor >= 0 else { throw .last(while: "create \(draft)") }
        self.path = path
        self.draft = draft
        self.descriptor = descriptor
    }

    deinit {
        close(descriptor)
        unsafe unlink(draft)
    }

    /// Adds `bytes` at the end.
    package func append(_ bytes: [UInt8]) throws(SystemError) {
        try FileStore.writeAll(bytes, to: descriptor, path: draft)
    }

    /// Puts the file in its place, and returns once the disk has it there.
    package func publish() throws(SystemError) {
        guard fsync(descriptor) == 0 else { throw .last(while: "sync \(draft)") }
        try FileStore.move(draft, over: path)
    }
}

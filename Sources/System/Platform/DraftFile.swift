internal import CLinux
internal import Glibc

/// A file that appears at its path only once it is complete, and that only its owner can read.
///
/// An unpublished draft is deleted when this object is destroyed.
package final class DraftFile {
    private let path: String
    private let draft: String
    private let descriptor: Int32

    /// Creates a draft of the file at `path`.
    ///
    /// - Throws: ``SystemError``, also if `path` is a link, device or folder, which would be lost.
    package init(for path: String) throws(SystemError) {
        var status = stat()
        if unsafe lstat(path, &status) == 0, status.st_mode & S_IFMT != S_IFREG {
            throw SystemError(code: EINVAL, while: "replace \(path), which is not a regular file")
        }
        self.path = path
        draft = "\(path).\(String(UInt32.random(in: 0...UInt32.max), radix: 16)).new"
        descriptor = try Descriptor.create(draft, O_EXCL, mode: 0o600)
    }

    deinit {
        close(descriptor)
        unsafe unlink(draft)
    }

    package func append(_ bytes: [UInt8]) throws(SystemError) {
        guard Descriptor.write(bytes, to: descriptor) else { throw .last(while: "write \(draft)") }
    }

    /// Renames the draft to its destination, and returns once that is durable.
    package func publish() throws(SystemError) {
        guard fsync(descriptor) == 0 else { throw .last(while: "sync \(draft)") }
        try FileStore.move(draft, over: path)
    }
}

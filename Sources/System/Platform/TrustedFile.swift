internal import CLinux
internal import Glibc

/// A file's contents, with the owner and mode from which the caller decides whether to trust it.
package struct TrustedFile: Equatable, Sendable {
    package let bytes: [UInt8]
    /// The user id of the file's owner.
    package let owner: UInt32
    /// Permission bits, as in `0o644`.
    package let mode: UInt32

    /// The bytes of a regular file that has to be there; `nil` if there are more than `limit`.
    package static func bytes(of path: String, ifAtMost limit: Int) throws(SystemError) -> [UInt8]?
    {
        do throws(SystemError) {
            if let file = try read(path, limit: limit) { return file.bytes }
        } catch {
            guard error.code == EFBIG else { throw error }
            return nil
        }
        throw SystemError(code: ENOENT, while: "open \(path)")
    }

    /// Reads the regular file at `path`; `nil` if there is none.
    ///
    /// Owner, mode and contents come from the same file, even if it is replaced meanwhile.
    ///
    /// - Throws: ``SystemError`` if it cannot be read or is longer than `limit` bytes.
    package static func read(_ path: String, limit: Int) throws(SystemError) -> Self? {
        let irregular = SystemError(
            code: EINVAL,
            while: "read \(path), which is not a regular file"
        )
        var status = stat()
        // Check first, since merely opening a device can have side effects.
        if unsafe stat(path, &status) == 0, status.st_mode & S_IFMT != S_IFREG { throw irregular }
        // A pipe or terminal swapped in meanwhile must not block or become a controlling terminal.
        let descriptor = unsafe clinux_open(path, O_RDONLY | O_NONBLOCK | O_NOCTTY, 0)
        if descriptor < 0, errno == ENOENT { return nil }
        try checked(descriptor, to: "open \(path)")
        defer { close(descriptor) }
        guard unsafe fstat(descriptor, &status) == 0 else { throw .last(while: "stat \(path)") }
        guard status.st_mode & S_IFMT == S_IFREG else { throw irregular }
        guard let bytes = Descriptor.read(descriptor, upTo: limit + 1) else {
            throw .last(while: "read \(path)")
        }
        guard bytes.count <= limit else { throw SystemError(code: EFBIG, while: "read \(path)") }
        return Self(bytes: Array(bytes), owner: status.st_uid, mode: status.st_mode & 0o7777)
    }
}

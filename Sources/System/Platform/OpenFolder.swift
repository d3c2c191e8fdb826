// Work in a folder that somebody else may change meanwhile.

internal import CLinux
internal import Glibc
internal import Vocabulary

/// A folder that is held open, so that no step in it follows a link.
package final class OpenFolder {
    /// A name as the kernel has it, which need not be UTF-8; it ends with a zero.
    typealias Name = [CChar]

    let descriptor: Int32
    /// For messages.
    let path: String

    /// Opens the folder at `path`, which is no link itself.
    package convenience init(_ path: String) throws(SystemError) {
        try self.init(Name(path.utf8CString), in: AT_FDCWD, shownAs: path)
    }

    init(_ name: Name, in parent: Int32, shownAs path: String) throws(SystemError) {
        let opened = unsafe clinux_open_at(parent, name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW, 0)
        guard opened >= 0 else { throw .last(while: "open \(path)") }
        descriptor = opened
        self.path = path
    }

    deinit { close(descriptor) }

    /// Makes a folder at `path` that all may add to, and that only its owner lists.
    ///
    /// - Throws: ``SystemError``, also if there is something at `path`.
    package static func makeUnlisted(_ path: String) throws(SystemError) {
        guard unsafe mkdir(path, 0o700) == 0, unsafe chmod(path, 0o1733) == 0 else {
            throw .last(while: "make folder \(path)")
        }
    }

    /// Removes the folder at `path` if nothing is in it.
    package static func removeIfEmpty(_ path: String) { unsafe rmdir(path) }

    /// The user id of its owner.
    package var ownerID: UInt32? { facts?.st_uid }

    var facts: stat? {
        var facts = stat()
        return unsafe fstat(descriptor, &facts) == 0 ? facts : nil
    }

    /// Makes a folder in it that only its owner enters; there must be nothing of that name.
    package func makeFolder(_ name: String) throws(SystemError) -> OpenFolder {
        guard unsafe mkdirat(descriptor, name, 0o700) == 0 else {
            throw .last(while: "make folder \(path)/\(name)")
        }
        return try folder(name)
    }

    /// Makes a new file with exactly `mode`, and the `folders` above it that are not there.
    package func write(
        _ bytes: [UInt8],
        to name: String,
        below folders: ArraySlice<String>,
        mode: UInt32
    ) throws(SystemError) {
        if let first = folders.first {
            let next =
                if let found = ifSuccessful({ try folder(first) }) { found } else {
                    try makeFolder(first)
                }
            return try next.write(bytes, to: name, below: folders.dropFirst(), mode: mode)
        }
        let shown = "\(path)/\(name)"
        let file = unsafe clinux_open_at(descriptor, name, O_WRONLY | O_CREAT | O_EXCL, mode)
        guard file >= 0 else { throw .last(while: "create \(shown)") }
        defer { close(file) }
        guard fchmod(file, mode) == 0 else { throw .last(while: "set the mode of \(shown)") }
        try FileStore.writeAll(bytes, to: file, path: shown)
    }

    private func folder(_ name: String) throws(SystemError) -> OpenFolder {
        try OpenFolder(Name(name.utf8CString), in: descriptor, shownAs: "\(path)/\(name)")
    }
}

internal import CLinux
internal import Glibc
internal import Vocabulary

/// A folder that is held open, so that no link is followed even if another process changes it.
package final class OpenFolder {
    /// A raw, NUL-terminated file name, which need not be UTF-8.
    typealias Name = [CChar]

    let descriptor: Int32
    /// The folder's path, for messages.
    let path: String

    /// Opens the folder at `path`, which must not itself be a link.
    package convenience init(_ path: String) throws(SystemError) {
        try self.init(Name(path.utf8CString), in: AT_FDCWD, shownAs: path)
    }

    init(_ name: Name, in parent: Int32, shownAs path: String) throws(SystemError) {
        let opened = unsafe clinux_open_at(parent, name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW, 0)
        descriptor = try checked(opened, to: "open \(path)")
        self.path = path
    }

    deinit { close(descriptor) }

    /// Creates a folder at `path` that anyone can add to but only its owner can list.
    ///
    /// - Throws: ``SystemError``, including when `path` already exists.
    package static func makeUnlisted(_ path: String) throws(SystemError) {
        guard unsafe mkdir(path, 0o700) == 0, unsafe chmod(path, 0o1733) == 0 else {
            throw .last(while: "create folder \(path)")
        }
    }

    package static func removeIfEmpty(_ path: String) { unsafe rmdir(path) }

    package var ownerID: UInt32? { status?.st_uid }

    var status: stat? {
        var status = stat()
        return unsafe fstat(descriptor, &status) == 0 ? status : nil
    }

    /// Creates a subfolder that only its owner can enter; `name` must not exist yet.
    package func makeFolder(_ name: String) throws(SystemError) -> OpenFolder {
        try checked(unsafe mkdirat(descriptor, name, 0o700), to: "create folder \(path)/\(name)")
        return try folder(name)
    }

    /// Creates a new file with exactly `mode`, and any of its parent `folders` that are missing.
    package func write(
        _ bytes: [UInt8],
        to name: String,
        below folders: ArraySlice<String>,
        mode: UInt32
    ) throws(SystemError) {
        if let first = folders.first {
            let found = ifSuccessful { try folder(first) }
            let next = if let found { found } else { try makeFolder(first) }
            return try next.write(bytes, to: name, below: folders.dropFirst(), mode: mode)
        }
        let shown = "\(path)/\(name)"
        let file = unsafe clinux_open_at(descriptor, name, O_WRONLY | O_CREAT | O_EXCL, mode)
        try checked(file, to: "create \(shown)")
        defer { close(file) }
        guard fchmod(file, mode) == 0 else { throw .last(while: "set the mode of \(shown)") }
        guard Descriptor.write(bytes, to: file) else { throw .last(while: "write \(shown)") }
    }

    private func folder(_ name: String) throws(SystemError) -> OpenFolder {
        try OpenFolder(Name(name.utf8CString), in: descriptor, shownAs: "\(path)/\(name)")
    }
}

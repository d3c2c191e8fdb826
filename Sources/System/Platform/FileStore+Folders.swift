// Listing folders, managing permissions, and deleting files.

internal import CLinux
internal import Glibc
internal import Vocabulary

extension FileStore {
    /// The sorted names in the folder at `path`, without `.` and `..`; `nil` if it is not a folder.
    package static func names(in path: String) -> [String]? { unsortedNames(in: path)?.sorted() }

    /// The names of the folders in a folder; none if it cannot be read.
    static func folders(in path: String) -> [String] {
        unsortedNames(in: path, type: Int(DT_DIR)) ?? []
    }

    static func unsortedNames(in path: String, type: Int? = nil) -> [String]? {
        guard let folder = unsafe opendir(path) else { return nil }
        defer { unsafe closedir(folder) }
        var names: [String] = []
        while let entry = unsafe readdir(folder) {
            if let type, unsafe Int(entry.pointee.d_type) != type { continue }
            let name = unsafe withUnsafePointer(to: &entry.pointee.d_name) { field in
                unsafe field.withMemoryRebound(to: CChar.self, capacity: 256) {
                    unsafe String(cString: $0)
                }
            }
            if name != ".", name != ".." { names.append(name) }
        }
        return names
    }

    /// Creates the folder at `path` if needed, and restricts access to its owner.
    ///
    /// A member's data reveals every job's commands and output. A shared folder with the sticky
    /// bit, such as `/tmp`, is left unchanged.
    package static func makePrivateFolder(_ path: String) throws(SystemError) {
        let above = path.split(separator: "/").dropLast().joined(separator: "/")
        try makeFolder(path.hasPrefix("/") ? "/" + above : above)
        if unsafe mkdir(path, 0o700) == 0 { return }
        guard errno == EEXIST else { throw .last(while: "create folder \(path)") }
        guard let mode = mode(of: path), mode & 0o077 != 0, mode & 0o1000 == 0 else { return }
        // Ignore failure: another user's folder is still usable, and its mode is up to that user.
        unsafe chmod(path, mode & 0o700)
    }

    /// The permission bits of the file at `path`, as in `0o600`; `nil` if there is none.
    package static func mode(of path: String) -> UInt32? {
        status(of: path).map { $0.st_mode & 0o7777 }
    }

    static func status(of path: String) -> stat? {
        var status = stat()
        return unsafe stat(path, &status) == 0 ? status : nil
    }

    /// Removes the file at `path`; one that is not there is fine.
    package static func remove(_ path: String) throws(SystemError) {
        guard unsafe unlink(path) == 0 || errno == ENOENT else {
            throw .last(while: "remove \(path)")
        }
    }

    /// Removes a file, ignoring failure; for files that are harmless if left behind.
    package static func discard(_ path: String) { bestEffort { try remove(path) } }

    /// The absolute path of a file, without links; `nil` if it is not there.
    package static func realPath(_ path: String) -> String? {
        guard let real = unsafe realpath(path, nil) else { return nil }
        defer { unsafe free(real) }
        return unsafe String(cString: real)
    }

    /// Sets a file's owner, group and exact mode, regardless of the umask.
    package static func setOwner(
        _ path: String,
        to owner: UInt32,
        group: UInt32,
        mode: UInt32
    ) throws(SystemError) {
        guard unsafe chown(path, owner, group) == 0, unsafe chmod(path, mode) == 0 else {
            throw .last(while: "change the owner of \(path)")
        }
    }
}

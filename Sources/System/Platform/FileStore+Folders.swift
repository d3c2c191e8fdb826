// What is in a folder, who may read a file, and how files go away.

internal import CLinux
internal import Glibc
internal import Vocabulary

extension FileStore {
    /// The names in the folder at `path` in order, without `.` and `..`; `nil` if it is no folder.
    package static func names(in path: String) -> [String]? {
        guard let folder = unsafe opendir(path) else { return nil }
        defer { unsafe closedir(folder) }
        var names: [String] = []
        while let entry = unsafe readdir(folder) {
            let name = unsafe withUnsafePointer(to: &entry.pointee.d_name) { field in
                unsafe field.withMemoryRebound(to: CChar.self, capacity: 256) {
                    unsafe String(cString: $0)
                }
            }
            if name != ".", name != ".." { names.append(name) }
        }
        return names.sorted()
    }

    /// Makes the folder at `path`, if it is not there, and takes it from everybody but its owner.
    ///
    /// What a member keeps tells what every job runs and prints. A folder that all may write to,
    /// such as `/tmp`, stays as it is.
    package static func makePrivateFolder(_ path: String) throws(SystemError) {
        let above = path.split(separator: "/").dropLast().joined(separator: "/")
        try makeFolder(path.hasPrefix("/") ? "/" + above : above)
        if unsafe mkdir(path, 0o700) == 0 { return }
        guard errno == EEXIST else { throw .last(while: "make folder \(path)") }
        guard let mode = mode(of: path), mode & 0o077 != 0, mode & 0o1000 == 0 else { return }
        // One of somebody else's can be used, and is that one's to open or close.
        unsafe chmod(path, mode & 0o700)
    }

    /// The permission bits of the file at `path`, as in `0o600`; `nil` if there is none.
    package static func mode(of path: String) -> UInt32? {
        var facts = stat()
        guard unsafe stat(path, &facts) == 0 else { return nil }
        return facts.st_mode & 0o7777
    }

    /// Removes the file at `path`; one that is not there is fine.
    package static func remove(_ path: String) throws(SystemError) {
        guard unsafe unlink(path) == 0 || errno == ENOENT else {
            throw .last(while: "remove \(path)")
        }
    }

    /// Removes a file that does no harm if it stays.
    package static func discard(_ path: String) { bestEffort { try remove(path) } }

    /// The absolute path of a file, without links; `nil` if it is not there.
    package static func realPath(_ path: String) -> String? {
        guard let real = unsafe realpath(path, nil) else { return nil }
        defer { unsafe free(real) }
        return unsafe String(cString: real)
    }

    /// Gives a file to another owner and group, with a mode that no umask narrows.
    package static func give(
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

internal import CLinux
internal import Glibc
internal import Vocabulary

/// Reads small files whole, and replaces them atomically.
package enum FileStore {
    /// Reads the file at `path`, and throws if it is larger than `limit`.
    package static func read(_ path: String, limit: Int = 16 << 20) throws(SystemError) -> [UInt8] {
        let descriptor = try Descriptor.open(path, O_RDONLY)
        defer { close(descriptor) }
        var bytes: [UInt8] = []
        // Start small, since most files are a few lines from the kernel.
        var buffer = [UInt8](repeating: 0, count: 512)
        while true {
            if bytes.count >= buffer.count, buffer.count < 65_536 {
                buffer = [UInt8](repeating: 0, count: 65_536)
            }
            let count = uninterrupted { unsafe Glibc.read(descriptor, &buffer, buffer.count) }
            if try checked(count, to: "read \(path)") == 0 { return bytes }
            guard bytes.count + count <= limit else {
                throw SystemError(code: EFBIG, while: "read \(path)")
            }
            bytes += buffer[..<count]
        }
    }

    /// Like ``read(_:limit:)``, but `nil` if there is no such file; any other failure is thrown.
    package static func readIfPresent(_ path: String) throws(SystemError) -> [UInt8]? {
        do throws(SystemError) { return try read(path) } catch {
            guard error.code == ENOENT || error.code == ENOTDIR else { throw error }
            return nil
        }
    }

    /// A file of `/proc` or of a cgroup; `nil` if the kernel does not show it.
    ///
    /// Processes and groups vanish at any moment, and those of other users may be hidden.
    static func kernelFile(_ path: String, limit: Int = 16 << 20) -> [UInt8]? {
        ifSuccessful { try read(path, limit: limit) }
    }

    /// Like ``kernelFile(_:limit:)``, as a string that is empty if the file cannot be read.
    static func kernelText(_ path: String, limit: Int = 16 << 20) -> String {
        String(decoding: kernelFile(path, limit: limit) ?? [], as: UTF8.self)
    }

    /// The first bytes of the file at `path`, at most `limit`.
    package static func beginning(of path: String, limit: Int) throws(SystemError) -> [UInt8] {
        let descriptor = try Descriptor.open(path, O_RDONLY)
        defer { close(descriptor) }
        var buffer = [UInt8](repeating: 0, count: limit)
        let count = try checked(unsafe Glibc.read(descriptor, &buffer, limit), to: "read \(path)")
        return Array(buffer[..<count])
    }

    /// Replaces `path` with `bytes`: written beside it, synced, then renamed over it durably.
    ///
    /// Only its owner may read it unless `mode` says otherwise.
    package static func replace(
        _ path: String,
        with bytes: [UInt8],
        mode: UInt32 = 0o600,
        isSynced: Bool = true
    ) throws(SystemError) {
        let draft = "\(path).\(getpid()).new"
        let descriptor = try Descriptor.create(draft, O_TRUNC, mode: mode)
        do throws(SystemError) {
            defer { close(descriptor) }
            guard Descriptor.write(bytes, to: descriptor) else {
                throw .last(while: "write \(draft)")
            }
            if isSynced, fsync(descriptor) != 0 { throw .last(while: "sync \(draft)") }
        } catch {
            unsafe unlink(draft)
            throw error
        }
        if isSynced { return try move(draft, over: path) }  // This syncs the folder.
        guard unsafe rename(draft, path) == 0 else { throw .last(while: "rename \(draft)") }
    }

    /// Like ``replace(_:with:mode:isSynced:)`` without waiting for the disk.
    ///
    /// The old or the new state survives a crash of the process; a power cut may leave neither.
    package static func rewrite(
        _ path: String,
        with bytes: [UInt8],
        mode: UInt32 = 0o600
    ) throws(SystemError) {
        try replace(path, with: bytes, mode: mode, isSynced: false)
    }

    /// Creates the folder at `path`, and those above it.
    package static func makeFolder(_ path: String, mode: UInt32 = 0o755) throws(SystemError) {
        var prefix = path.hasPrefix("/") ? "" : "."
        for part in path.split(separator: "/") {
            prefix += "/\(part)"
            guard unsafe mkdir(prefix, mode) == 0 || errno == EEXIST else {
                throw .last(while: "create folder \(prefix)")
            }
        }
    }

    /// Flushes a file, or a folder's entries, to disk.
    package static func sync(_ path: String) throws(SystemError) {
        let descriptor = try Descriptor.open(path, O_RDONLY)
        defer { close(descriptor) }
        guard fsync(descriptor) == 0 else { throw .last(while: "sync \(path)") }
    }

    /// Renames the already synced file at `path` to `target`, and makes the rename durable.
    package static func move(_ path: String, over target: String) throws(SystemError) {
        guard unsafe rename(path, target) == 0 else { throw .last(while: "rename \(path)") }
        let folder = target.split(separator: "/", omittingEmptySubsequences: false).dropLast()
        try sync(folder.isEmpty ? "." : folder.joined(separator: "/") + "/")
    }

    /// Renames `path` to `path` + `suffix`, replacing what has that name; `false` if missing.
    @discardableResult
    package static func setAside(_ path: String, suffix: String) throws(SystemError) -> Bool {
        guard unsafe rename(path, path + suffix) != 0 else { return true }
        guard errno == ENOENT else { throw .last(while: "rename \(path) to \(path)\(suffix)") }
        return false
    }

    /// What tells the file at `path` from one that takes its place; `nil` if there is none.
    package static func identity(of path: String) -> [UInt64]? {
        status(of: path).map { [UInt64($0.st_dev), UInt64($0.st_ino)] }
    }

    package static func exists(_ path: String) -> Bool {
        unsafe access(path, F_OK) == 0
    }
}

internal import CLinux
internal import Glibc

/// Reads a secret from a file after checking its location, type, mode and encoding.
package enum SecretFile {
    package static let byteLimit = 65_536

    /// The reason that a secret's file is rejected.
    package enum ReadError: Error, Equatable, Sendable {
        case unreadable(SystemError)
        /// The file is outside the allowed folders; the value is the path that was checked.
        case elsewhere(String)
        /// The file is in a folder that is reserved for others.
        case reserved
        case notAFile
        /// Any user can read or write the file; the value is its mode, such as 0644.
        case openToAll(UInt32)
        case tooLong
        case notText
        /// The file starts with a UTF-16 byte order mark, as Windows editors and shells write.
        case utf16
    }

    /// Reads the secret at `path`, stripping only a byte order mark and one trailing LF or CR LF.
    ///
    /// The file that was actually opened is checked, so a link out of `folders` is rejected even if
    /// it is swapped in concurrently. Folders that do not exist allow nothing. A file under a
    /// `reserved` folder is rejected, unless it is also under a deeper one of `folders`.
    package static func read(
        _ path: String,
        below folders: [String],
        reserved: [String] = []
    ) throws(ReadError) -> String {
        // Check first, since merely opening can rewind a tape, mount a folder or feed a watchdog.
        try check(path, below: folders, reserved: reserved)
        // Without NONBLOCK, opening a pipe would wait for a writer.
        let descriptor = unsafe open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY)
        guard descriptor >= 0 else {
            throw .unreadable(.last(while: "open \(path)"))
        }
        defer { close(descriptor) }
        try check(
            try linkTarget("/proc/self/fd/\(descriptor)"),
            below: folders.compactMap(FileStore.realPath),
            reserved: reserved.compactMap(FileStore.realPath)
        )
        var status = stat()
        guard unsafe fstat(descriptor, &status) == 0 else {
            throw .unreadable(.last(while: "stat \(path)"))
        }
        guard status.st_mode & S_IFMT == S_IFREG else { throw .notAFile }
        guard status.st_mode & 0o006 == 0 else { throw .openToAll(status.st_mode & 0o7777) }
        // Leave room for the byte order mark, the newline, and a byte that shows an oversized file.
        guard let bytes = Descriptor.read(descriptor, upTo: byteLimit + 6) else {
            throw .unreadable(.last(while: "read \(path)"))
        }
        return try text(in: bytes)
    }

    /// Throws unless the innermost listed folder that contains `path` is an allowed one.
    private static func check(
        _ path: String,
        below folders: [String],
        reserved: [String]
    ) throws(ReadError) {
        let steps = path.split(separator: "/").filter { $0 != "." }
        func depth(among folders: [String]) -> Int? {
            folders.map { $0.split(separator: "/").filter { $0 != "." } }
                .filter { steps.count > $0.count && steps.starts(with: $0) }.map(\.count).max()
        }
        guard path.hasPrefix("/"), !steps.contains(".."), let own = depth(among: folders) else {
            throw .elsewhere(path)
        }
        if let others = depth(among: reserved), others > own { throw .reserved }
    }

    /// The secret that a file with these `bytes` holds.
    package static func text(in bytes: ArraySlice<UInt8>) throws(ReadError) -> String {
        var value = bytes.trimmingPrefix([0xEF, 0xBB, 0xBF])
        if value.last == 0x0A { value.removeLast(value.dropLast().last == 0x0D ? 2 : 1) }
        guard value.count <= byteLimit else { throw .tooLong }
        guard !value.starts(with: [0xFF, 0xFE]), !value.starts(with: [0xFE, 0xFF]) else {
            throw .utf16
        }
        guard let text = String(validating: value, as: UTF8.self), !value.contains(0) else {
            throw .notText
        }
        return text
    }

    private static func linkTarget(_ path: String) throws(ReadError) -> String {
        var bytes = [UInt8](repeating: 0, count: Int(PATH_MAX))
        let count = unsafe readlink(path, &bytes, bytes.count)
        guard count > 0 else { throw .unreadable(.last(while: "read the link \(path)")) }
        return String(decoding: bytes.prefix(count), as: UTF8.self)
    }
}

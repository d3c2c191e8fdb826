internal import CLinux
internal import Glibc

/// Opens, reads and writes files by descriptor; the calls block, and continue after a signal.
enum Descriptor {
    /// Opens `path`; a file that `flags` create is readable only by its owner.
    static func open(_ path: String, _ flags: Int32) throws(SystemError) -> Int32 {
        try checked(unsafe clinux_open(path, flags, 0o600), to: "open \(path)")
    }

    /// Opens `path` for writing, and creates it if necessary.
    static func create(_ path: String, _ flags: Int32, mode: UInt32) throws(SystemError) -> Int32 {
        try checked(
            unsafe clinux_open(path, O_WRONLY | O_CREAT | flags, mode),
            to: "create \(path)"
        )
    }

    /// Reads to the end, but at most `limit` bytes; `nil` with `errno` set if that fails.
    static func read(_ descriptor: Int32, upTo limit: Int) -> ArraySlice<UInt8>? {
        var bytes = [UInt8](repeating: 0, count: limit)
        var count = 0
        while count < limit {
            let more = unsafe bytes[count...].withUnsafeMutableBytes {
                unsafe Glibc.read(descriptor, $0.baseAddress, $0.count)
            }
            if more < 0, errno == EINTR { continue }
            guard more >= 0 else { return nil }
            if more == 0 { break }
            count += more
        }
        return bytes[..<count]
    }

    /// Writes all of `bytes`; `false` with `errno` set if that fails.
    static func write(_ bytes: [UInt8], to descriptor: Int32) -> Bool {
        var written = 0
        while written < bytes.count {
            let count = unsafe bytes[written...].withUnsafeBytes {
                unsafe Glibc.write(descriptor, $0.baseAddress, $0.count)
            }
            if count < 0, errno == EINTR { continue }
            guard count > 0 else { return false }
            written += count
        }
        return true
    }
}

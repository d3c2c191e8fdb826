internal import Glibc

/// Sets owner-only permissions on a database's files.
package enum PrivateFile {
    /// Creates an empty file that only its owner can read, unless the file exists.
    ///
    /// Otherwise SQLite would create the database and its companion files with the mode that the
    /// umask allows.
    package static func create(_ path: String) {
        // Never open an existing file: closing it would drop SQLite's locks on it.
        // <https://www.sqlite.org/howtocorrupt.html>, section 2.2
        let descriptor = unsafe open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0o600)
        if descriptor >= 0 { close(descriptor) }
    }

    /// Restricts the database at `path` and its `-wal` and `-shm` files to their owner.
    package static func restrict(_ path: String) {
        for name in [path, path + "-wal", path + "-shm"] {
            var status = stat()
            guard unsafe stat(name, &status) == 0, status.st_mode & 0o077 != 0 else { continue }
            unsafe chmod(name, status.st_mode & 0o700)
        }
    }
}

// Databases are nobody's business but their owner's.

internal import Glibc

/// Who may read a database's files.
package enum PrivateFile {
    /// Makes an empty file that only its owner may read; one that is there stays as it is.
    ///
    /// SQLite gives a new database, and with it the files beside it, the mode that the umask
    /// leaves.
    package static func make(_ path: String) {
        // Never one that is there: closing it would drop the locks that SQLite has on it.
        // <https://www.sqlite.org/howtocorrupt.html>, section 2.2
        let descriptor = unsafe open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0o600)
        if descriptor >= 0 { close(descriptor) }
    }

    /// Takes the database at `path`, and the files beside it, from everybody but its owner.
    package static func take(_ path: String) {
        for name in [path, path + "-wal", path + "-shm"] {
            var facts = stat()
            guard unsafe stat(name, &facts) == 0, facts.st_mode & 0o077 != 0 else { continue }
            unsafe chmod(name, facts.st_mode & 0o700)
        }
    }
}

// Deletes the folder tree that a task leaves behind, whatever state it is in.

internal import CLinux
internal import Glibc
internal import Vocabulary

extension OpenFolder {
    /// A folder that is being emptied.
    private struct Level {
        let name: Name
        /// The parent's `stat`, used to verify `..` on the way back up.
        let parent: stat?
        var remaining: [Name]
    }

    /// Removes `name` recursively with the permissions of `owner`; a missing entry is not an error.
    ///
    /// It follows no links, enters no mounts, opens folders whose owner removed their permissions,
    /// and holds three descriptors at any depth. It blocks on the disk.
    ///
    /// - Throws: ``SystemError`` for the first entry that cannot be removed; the rest is still
    ///   removed. If another user owns `name`, nothing is touched.
    package func remove(_ name: String, of owner: HostUser) throws(SystemError) {
        let shown = "\(path)/\(name)"
        var status = stat()
        let code = unsafe fstatat(descriptor, name, &status, AT_SYMLINK_NOFOLLOW)
        if code < 0, errno == ENOENT { return }
        try checked(code, to: "stat \(shown)")
        guard status.st_uid == owner.userID else {
            throw SystemError(code: EPERM, while: "remove \(shown), which belongs to another user")
        }
        try owner.withFileRights { () throws(SystemError) in
            try removeTree(Name(name.utf8CString), shownAs: shown)
        }
    }

    private func removeTree(_ top: Name, shownAs shown: String) throws(SystemError) {
        var here = self
        // A stack for a depth-first walk, whose bottom level is `self` with `top` as its one entry.
        var levels = [Level(name: [], parent: nil, remaining: [top])]
        var failure: Int32?
        while let last = levels.indices.last {
            if let name = levels[last].remaining.popLast() {
                let code = here.unlink(name)
                if code == ENOTEMPTY, let inner = here.forceOpen(name, shownAs: shown) {
                    levels.append(Level(name: name, parent: here.status, remaining: inner.names))
                    here = inner
                } else {
                    failure = failure ?? code
                }
            } else {
                let emptied = levels.removeLast()
                if levels.isEmpty { break }
                // Reuse `self` for the top folder, which this user may not be able to open.
                here = levels.count == 1 ? self : try here.parent(expecting: emptied.parent)
                let code = here.unlink(emptied.name)
                failure = failure ?? code
            }
        }
        if let failure { throw SystemError(code: failure, while: "remove all of \(shown)") }
    }

    /// Removes anything but a non-empty folder, and returns `errno`, or `nil` if the entry is gone.
    ///
    /// A mount point gives `EBUSY`, whatever it contains.
    private func unlink(_ name: Name) -> Int32? {
        if unsafe unlinkat(descriptor, name, 0) == 0 { return nil }
        if errno == EISDIR, unsafe unlinkat(descriptor, name, AT_REMOVEDIR) == 0 { return nil }
        return errno == ENOENT ? nil : errno
    }

    /// Opens a subfolder after setting its mode to 0700, in case the task removed its permissions.
    private func forceOpen(_ name: Name, shownAs shown: String) -> OpenFolder? {
        unsafe fchmodat(descriptor, name, 0o700, AT_SYMLINK_NOFOLLOW)
        return ifSuccessful { try OpenFolder(name, in: descriptor, shownAs: shown) }
    }

    /// Opens `..`, and throws if it is not the expected folder because this one has been moved.
    private func parent(expecting expected: stat?) throws(SystemError) -> OpenFolder {
        let parent = try OpenFolder(Name("..".utf8CString), in: descriptor, shownAs: path)
        guard let found = parent.status, found.st_ino == expected?.st_ino,
            found.st_dev == expected?.st_dev
        else {
            throw SystemError(
                code: ESTALE,
                while: "remove \(path), whose contents were moved during the removal"
            )
        }
        return parent
    }

    private var names: [Name] {
        let copy = dup(descriptor)
        guard let listing = unsafe fdopendir(copy) else {
            close(copy)
            return []
        }
        defer { unsafe closedir(listing) }
        var names: [Name] = []
        while let entry = unsafe readdir(listing) {
            // An entry is only as long as its name, so the field must not be copied as a whole.
            let offset = MemoryLayout<dirent>.offset(of: \.d_name) ?? 0
            let start = unsafe (UnsafeRawPointer(entry) + offset).assumingMemoryBound(
                to: CChar.self
            )
            unsafe names.append(Name(UnsafeBufferPointer(start: start, count: strlen(start) + 1)))
        }
        let dots = [".", ".."].map { Name($0.utf8CString) }
        return names.filter { !dots.contains($0) }
    }
}

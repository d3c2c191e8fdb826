internal import CLinux
internal import Glibc
internal import Vocabulary

/// A user account, with everything needed to run a process as that user.
package struct HostUser: Equatable, Sendable {
    package let name: String
    package let userID: UInt32
    package let groupID: UInt32
    /// All groups, ``groupID`` among them.
    package private(set) var groups: [UInt32] = []
    package private(set) var home = ""
    package private(set) var shell = ""
}

extension HostUser {
    package static var ownID: UInt32 { geteuid() }

    /// The user of this process, named by its numeric id if it has no name.
    package static var own: Self {
        let id = ownID
        if let user = known(id) { return user }
        let group = getegid()
        return Self(
            name: "\(id)",
            userID: id,
            groupID: group,
            groups: [group],
            home: "/",
            shell: "/bin/sh"
        )
    }

    /// The user called `name`, or `nil` if there is none.
    ///
    /// Blocks on the host's name service, which may query remote servers.
    ///
    /// - Throws: ``SystemError`` if the lookup fails.
    package static func named(_ name: String) throws(SystemError) -> Self? {
        guard !name.utf8.contains(0) else { return nil }
        return try unsafe lookUp("user \(name)") { unsafe getpwnam_r(name, $0, $1, $2, $3) }
    }

    /// The owner of the file at `path`, with the file's group; `nil` if the file does not exist.
    ///
    /// An owner that the host's name service does not know is named by its number.
    package static func owner(of path: String) -> Self? {
        guard let (id, group) = FileStore.status(of: path).map({ ($0.st_uid, $0.st_gid) }) else {
            return nil
        }
        let found = known(id)
        return Self(
            name: found?.name ?? "\(id)",
            userID: id,
            groupID: group,
            groups: Set([group] + (found?.groups ?? [])).sorted(),
            home: found?.home ?? "/",
            shell: found?.shell ?? "/bin/sh"
        )
    }

    /// Whether the modes of the file at `path` and of its folders let this user read it.
    package func mayRead(_ path: String) -> Bool {
        func has(_ permission: UInt32, on path: String) -> Bool {
            guard let file = FileStore.status(of: path) else { return false }
            // The mode has three bits each for the owner, the group and all others.
            let shift: UInt32 = file.st_uid == userID ? 6 : groups.contains(file.st_gid) ? 3 : 0
            return userID == 0 || (file.st_mode >> shift) & permission != 0
        }
        guard let real = FileStore.realPath(path) else { return false }
        // The folders above the file, such as `/a` and `/a/b` for `/a/b/c`, must be searchable.
        let folders = real.indices.dropFirst().filter { real[$0] == "/" }.map { real[..<$0] }
        return has(UInt32(R_OK), on: real)
            && folders.allSatisfy { has(UInt32(X_OK), on: String($0)) }
    }

    /// Creates a user from numeric ids alone, which is enough for file access.
    package init(userID: UInt32, groupID: UInt32) {
        self.init(name: "\(userID)", userID: userID, groupID: groupID)
    }

    /// The user with the number `id`; `nil` if the name service does not know it, or fails.
    private static func known(_ id: UInt32) -> Self? {
        ifSuccessful { try unsafe lookUp("user \(id)") { unsafe getpwuid_r(id, $0, $1, $2, $3) } }
    }

    private typealias ResultPointer = UnsafeMutablePointer<UnsafeMutablePointer<passwd>?>

    private static func lookUp(
        _ what: String,
        _ query: (UnsafeMutablePointer<passwd>, UnsafeMutablePointer<CChar>, Int, ResultPointer) ->
            Int32
    ) throws(SystemError) -> Self? {
        var size = 1_024
        while size <= 1 << 20 {
            var entry = unsafe passwd()
            var found: UnsafeMutablePointer<passwd>? = nil
            // The strings in `entry` point into this buffer.
            let texts = UnsafeMutablePointer<CChar>.allocate(capacity: size)
            defer { unsafe texts.deallocate() }
            let code = unsafe query(&entry, texts, size, &found)
            if code == ERANGE {
                size *= 4
                continue
            }
            if code == EINTR { continue }
            // Some systems return one of these for an unknown name; getpwnam_r(3).
            let successOrUnknown: Set = [0, ENOENT, ESRCH, EBADF, EPERM]
            guard successOrUnknown.contains(code) else {
                throw SystemError(code: code, while: "look up \(what)")
            }
            return unsafe found == nil ? nil : unsafe Self(entry)
        }
        throw SystemError(code: ERANGE, while: "look up \(what)")
    }

    private init(_ entry: passwd) {
        func text(_ pointer: UnsafeMutablePointer<CChar>?) -> String {
            unsafe pointer.map { unsafe String(cString: $0) } ?? ""
        }
        let name = unsafe text(entry.pw_name)
        var count: Int32 = 32  // getgrouplist(3) fails and raises this if it is too low.
        var groups = [gid_t](repeating: 0, count: Int(count))
        while unsafe getgrouplist(name, entry.pw_gid, &groups, &count) < 0, count <= 65_536 {
            groups = [gid_t](repeating: 0, count: max(groups.count * 2, Int(count)))
            count = Int32(groups.count)
        }
        unsafe self.init(
            name: name,
            userID: entry.pw_uid,
            groupID: entry.pw_gid,
            groups: Array(groups.prefix(max(1, Int(count)))),
            home: text(entry.pw_dir),
            shell: text(entry.pw_shell)
        )
    }
}

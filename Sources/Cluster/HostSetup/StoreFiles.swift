package import LockLease
package import Platform
internal import Sealing
internal import StoreOpening
internal import Vocabulary

/// Puts the certificates, keys and password files that a store's URL names where members read them.
package struct StoreFiles: Sendable {
    private static let byteLimit = 1 << 20
    /// The folders that do not last, or that the units hide from the members.
    private static let temporary = ["/tmp/", "/var/tmp/", "/dev/", "/proc/", "/run/user/"]
    private static let homes = ["/root/", "/home/"]

    /// The URL with the paths under which the members find its files.
    package let url: String
    /// The copies that did not exist before.
    private var created: [String] = []

    /// The contents in Base64 of the files that `url` names, by their options.
    ///
    /// A file that this process cannot read is left out; a host that needs it says so.
    package static func contents(namedIn url: String) throws(StoreError) -> [String: String] {
        try StoreSetting(url).files.compactMapValues { path in
            ifAvailable { try FileStore.read(path, limit: byteLimit) }.map { Base64.text($0) }
        }
    }

    /// Copies the files that `url` names into `folder`, for `user`.
    ///
    /// A file that the members can read where it is stays there, so that its renewal takes effect.
    /// If `url` comes from another host, the others are taken only from `offered`, its
    /// ``contents(namedIn:)``: that host must not choose which files root reads here.
    package init(
        keeping url: String,
        in folder: String,
        for user: HostUser,
        offered: [String: String]? = nil
    ) throws {
        let setting = try StoreSetting(url)
        let contents = try offered ?? Self.contents(namedIn: url)
        let hidden = Self.temporary + (user.userID == HostUser.ownID ? [] : Self.homes)
        var paths: [String: String] = [:]
        for (option, path) in setting.files {
            let copy = "\(folder)/store.\(option)"
            let isVisible = path.hasPrefix("/") && !hidden.contains(where: path.hasPrefix)
            let canStay = (path == copy || isVisible) && user.canRead(path)
            guard !canStay, let bytes = contents[option].flatMap(Base64.bytes) else { continue }
            paths[option] = copy
            guard try FileStore.readIfPresent(copy) != bytes else { continue }
            if !FileStore.exists(copy) { created.append(copy) }
            try FileStore.makeFolder(folder)
            try FileStore.replace(copy, with: bytes)
            // libpq refuses a key or a password file that a group can read.
            try FileStore.setOwner(copy, to: user.userID, group: user.groupID, mode: 0o600)
        }
        self.url = setting.text(with: paths)
    }

    /// Returns the result of `check`, and removes the new copies if that fails.
    package func checked<Result>(
        by check: (_ url: String) async throws -> Result
    ) async throws -> Result {
        do {
            let result = try await check(url)
            for path in created.sorted() { print("✓ kept a file of the store's URL as \(path)") }
            return result
        } catch {
            created.forEach(FileStore.discard)
            throw error
        }
    }
}

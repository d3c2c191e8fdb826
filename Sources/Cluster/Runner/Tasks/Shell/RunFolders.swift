internal import Platform
internal import Sealing
internal import Synchronization
internal import Vocabulary

/// Creates and removes the folders in which runs find their scripts and files.
///
/// All are inside one parent folder, `root`, which other users can traverse but not list. A marker
/// file in the data folder names each folder and its owner, so that the next runner process finds
/// leftovers. Any user can create entries in the parent, so its contents are not trusted.
final class RunFolders: Sendable {
    let baseFolder: String
    /// The directory with one marker file per run folder, under the same name.
    private let markerFolder: String
    private let log: DaemonLog
    private let removals = Atomic(0)
    /// The parent folder; its lock keeps it from being removed between its check and its use.
    private let lastRoot = Mutex<String?>(nil)

    /// Every task user must be able to reach `baseFolder`.
    init(in baseFolder: String, dataFolder: String, log: DaemonLog) {
        self.baseFolder = baseFolder
        markerFolder = dataFolder + "/run-folders"
        self.log = log
    }

    struct Folder: Sendable {
        fileprivate let root: String
        fileprivate let name: String
        /// The user with whose permissions the folder is written and removed.
        fileprivate let owner: HostUser

        var path: String { "\(root)/\(name)" }
    }

    var isRemoving: Bool { removals.load(ordering: .acquiring) > 0 }

    /// Creates a folder that contains `files` and that only `owner` can access.
    ///
    /// - Throws: ``SpawnError/forbidden(_:)`` with the disk's error; nothing is left behind.
    func make(with files: [TaskFile], for owner: HostUser) throws(SpawnError) -> Folder {
        var begun: Folder?  // The folder to remove if a later step fails.
        do throws(SystemError) {
            return try lastRoot.withLock { last throws(SystemError) in
                let root = try preparedRoot(after: last)
                let folder = Folder(root: root, name: Self.unguessableName(), owner: owner)
                (last, begun) = (root, folder)
                try FileStore.makeFolder(markerFolder, mode: 0o700)
                try FileStore.rewrite("\(markerFolder)/\(folder.name)", with: folder.marker)
                let parent = try OpenFolder(root)
                try owner.withFileRights { () throws(SystemError) in
                    try Self.write(files, into: parent.makeFolder(folder.name))
                }
                return folder
            }
        } catch {
            if let begun { remove(begun) }
            throw .forbidden(
                "its files could not be written: \(error). Free space in \(baseFolder), or give "
                    + "the runner another TMPDIR"
            )
        }
    }

    /// Removes `folder` on a thread of its own: a task may have left a million files in it.
    func remove(_ folder: Folder) { remove(inTurn: [folder]) }

    /// Removes the folders that a previous process recorded; call it before creating any.
    func removeLeftovers() {
        var left: [Folder] = []
        for name in FileStore.names(in: markerFolder) ?? [] {
            do {
                let marker = try FileStore.readIfPresent("\(markerFolder)/\(name)")
                let folder = marker.flatMap { Folder(named: name, marker: $0) }
                if let folder { left.append(folder) } else { forget(name) }
            } catch {
                log.warning("run.folder-left", ["folder": name, "error": "\(error)"])
            }
        }
        if !left.isEmpty { remove(inTurn: left) }
    }

    private func remove(inTurn folders: [Folder]) {
        removals.add(folders.count, ordering: .relaxed)
        do throws(SystemError) {
            try DetachedThread.start("rota-sweep") { [self] in
                for folder in folders { finish(folder, with: Self.failure(ofRemoving: folder)) }
            }
        } catch {
            for folder in folders { finish(folder, with: error) }
        }
    }

    /// Completes a removal; on failure the marker stays, so that the next runner retries.
    private func finish(_ folder: Folder, with failure: SystemError?) {
        if let failure {
            log.warning("run.folder-left", ["folder": folder.path, "error": "\(failure)"])
        } else {
            forget(folder.name)
        }
        lastRoot.withLock { _ in
            if Self.isOwn(folder.root) { OpenFolder.removeIfEmpty(folder.root) }
        }
        removals.subtract(1, ordering: .releasing)
    }

    /// Removes a folder's marker file; a leftover one only costs the next runner one check.
    private func forget(_ name: String) { FileStore.discard("\(markerFolder)/\(name)") }

    /// Returns the parent folder, creating a new one unless the last is still ours.
    ///
    /// It is removed when empty, so another user may have taken its name.
    private func preparedRoot(after last: String?) throws(SystemError) -> String {
        if let last, Self.isOwn(last) { return last }
        let root = "\(baseFolder)/rota-runs-\(Self.unguessableName())"
        try OpenFolder.makeUnlisted(root)
        return root
    }

    private static func isOwn(_ root: String) -> Bool {
        ifSuccessful { try OpenFolder(root) }?.ownerID == HostUser.ownID
    }

    /// Whether `path` is a real folder, rather than a file or a link.
    private static func isFolder(_ path: String) -> Bool {
        let steps = TaskFile.segments(of: path)
        let above = (steps.dropLast() + ["."]).joined(separator: "/")
        guard let real = FileStore.realPath(path + "/."), let parent = FileStore.realPath(above)
        else { return false }
        // Unless its last segment is a link, the path resolves to that name in its real parent.
        return real.split(separator: "/") == "\(parent)/\(steps.last ?? "")".split(separator: "/")
    }

    private static func unguessableName() -> String { String(SecureRandom.seed(), radix: 16) }

    private static func write(_ files: [TaskFile], into folder: OpenFolder) throws(SystemError) {
        for file in files {
            let steps = TaskFile.segments(of: file.name)
            try folder.write(
                Array(file.text.utf8),
                to: steps.last ?? "",
                below: steps.dropLast(),
                mode: file.isExecutable ? 0o700 : 0o600
            )
        }
    }

    /// Removes `folder` or returns the error; retries, since leftover processes may still write.
    private static func failure(ofRemoving folder: Folder) -> SystemError? {
        var failure: SystemError?
        for _ in 1...3 {
            do throws(SystemError) {
                guard isFolder(folder.root) else { return nil }
                let root = try OpenFolder(folder.root)
                guard root.ownerID == HostUser.ownID else { return nil }
                try root.remove(folder.name, of: folder.owner)
                return nil
            } catch {
                failure = error
            }
        }
        return failure
    }
}

extension RunFolders.Folder {
    /// The marker's contents: the owner's user id, group id and the parent folder, space-separated.
    fileprivate var marker: [UInt8] { Array("\(owner.userID) \(owner.groupID) \(root)".utf8) }

    /// Parses a marker file; `nil` if it is invalid, as after a power cut.
    fileprivate init?(named name: String, marker: [UInt8]) {
        let fields = String(decoding: marker, as: UTF8.self).split(separator: " ", maxSplits: 2)
        guard fields.count == 3, let user = UInt32(fields[0]), let group = UInt32(fields[1]) else {
            return nil
        }
        let owner = HostUser(userID: user, groupID: group)
        self.init(root: String(fields[2]), name: name, owner: owner)
    }
}

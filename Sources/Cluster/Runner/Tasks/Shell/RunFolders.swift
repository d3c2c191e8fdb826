// The folders in which runs find their scripts and files.

internal import Platform
internal import Sealing
internal import Synchronization
internal import Vocabulary

/// Makes a folder for each run that brings files, and removes it; called on the manager's loop
/// only.
///
/// All lie in one folder of the runner's, the shelf, which others can pass and not list. A note in
/// the data folder names each with its owner, so that the next life finds what this one leaves.
/// Anybody can put things on the shelf, so what is found there decides nothing.
final class RunFolders: Sendable {
    private let place: String
    /// Has a file for each folder, of the same name.
    private let notes: String
    private let loop: EventLoop
    private let log: DaemonLog
    private let removals = Atomic(0)
    private let lastCache = Mutex<String?>(nil)

    /// `place`: Where the shelf is made; every user of tasks has to reach it.
    init(in place: String, dataFolder: String, on loop: EventLoop, log: DaemonLog) {
        self.place = place
        notes = dataFolder + "/run-folders"
        self.loop = loop
        self.log = log
    }

    /// One run's folder.
    struct Folder: Sendable {
        fileprivate let shelf: String
        fileprivate let name: String
        /// By whose rights it is written and removed.
        fileprivate let owner: HostUser

        var path: String { "\(shelf)/\(name)" }
    }

    /// Whether a folder is being removed.
    var isRemoving: Bool { removals.load(ordering: .acquiring) > 0 }

    /// A new folder that has `files`, and that only `owner` enters.
    ///
    /// - Throws: ``SpawnError/forbidden(_:)`` with what the disk has refused; nothing stays then.
    func make(with files: [TaskFile], for owner: HostUser) throws(SpawnError) -> Folder {
        var begun: Folder?
        do throws(SystemError) {
            let shelf = try preparedCache()
            let folder = Folder(shelf: shelf, name: Self.unguessableName(), owner: owner)
            begun = folder
            try FileStore.makeFolder(notes, mode: 0o700)
            try FileStore.rewrite("\(notes)/\(folder.name)", with: folder.note)
            let parent = try OpenFolder(shelf)
            try owner.withFileRights { () throws(SystemError) in
                try Self.write(files, into: parent.makeFolder(folder.name))
            }
            return folder
        } catch {
            if let begun { remove(begun) }
            throw .forbidden(
                "its files could not be written: \(error). Make room in \(place), or give the "
                    + "runner another TMPDIR"
            )
        }
    }

    /// Removes `folder` on a thread of its own: a task may have left a million files in it.
    func remove(_ folder: Folder) { remove(inTurn: [folder]) }

    /// Removes all that a previous life has noted; call it before the first folder is made.
    func removeLeftovers() {
        var left: [Folder] = []
        for name in FileStore.names(in: notes) ?? [] {
            let note: [UInt8]?
            do { note = try FileStore.readIfPresent("\(notes)/\(name)") } catch {
                log.warning("run.folder-left", ["folder": name, "error": "\(error)"])
                continue
            }
            if let note, let folder = Folder(named: name, note: note) {
                left.append(folder)
            } else {
                forget(name)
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

    /// A folder that stays keeps its note, for the next life to try again.
    private func finish(_ folder: Folder, with failure: SystemError?) {
        if let failure {
            log.warning("run.folder-left", ["folder": folder.path, "error": "\(failure)"])
        } else {
            forget(folder.name)
        }
        // On the loop, lest it go between its check and the next folder in it.
        loop.call { [self] in
            if Self.isOwn(folder.shelf) { OpenFolder.removeIfEmpty(folder.shelf) }
            removals.subtract(1, ordering: .releasing)
        }
    }

    /// A note that stays costs the next life one look.
    private func forget(_ name: String) { FileStore.discard("\(notes)/\(name)") }

    /// The shelf is there only while something is on it, so somebody else may have taken its name.
    private func preparedCache() throws(SystemError) -> String {
        if let shelf = lastCache.withLock({ $0 }), Self.isOwn(shelf) { return shelf }
        let shelf = "\(place)/rota-runs-\(Self.unguessableName())"
        try OpenFolder.makeUnlisted(shelf)
        lastCache.withLock { $0 = shelf }
        return shelf
    }

    private static func isOwn(_ shelf: String) -> Bool {
        ifSuccessful { try OpenFolder(shelf) }?.ownerID == HostUser.ownID
    }

    /// Whether a folder is at `path`; not if a file or a link has taken its name.
    private static func isFolder(_ path: String) -> Bool {
        let steps = TaskFile.steps(of: path)
        let above = (steps.dropLast() + ["."]).joined(separator: "/")
        guard let real = FileStore.realPath(path + "/."), let parent = FileStore.realPath(above)
        else { return false }
        return real.split(separator: "/") == "\(parent)/\(steps.last ?? "")".split(separator: "/")
    }

    private static func unguessableName() -> String { String(SecureRandom.seed(), radix: 16) }

    private static func write(_ files: [TaskFile], into folder: OpenFolder) throws(SystemError) {
        for file in files {
            let steps = TaskFile.steps(of: file.name)
            try folder.write(
                Array(file.text.utf8),
                to: steps.last ?? "",
                below: steps.dropLast(),
                mode: file.isExecutable ? 0o700 : 0o600
            )
        }
    }

    /// Tries more than once, since processes that were left alone may still write there.
    private static func failure(ofRemoving folder: Folder) -> SystemError? {
        var failure: SystemError?
        for _ in 1...3 {
            do throws(SystemError) {
                guard isFolder(folder.shelf) else { return nil }
                let shelf = try OpenFolder(folder.shelf)
                guard shelf.ownerID == HostUser.ownID else { return nil }
                try shelf.remove(folder.name, of: folder.owner)
                return nil
            } catch {
                failure = error
            }
        }
        return failure
    }
}

extension RunFolders.Folder {
    /// The owner's user id and group id, and the shelf, with a blank between them.
    fileprivate var note: [UInt8] { Array("\(owner.userID) \(owner.groupID) \(shelf)".utf8) }

    /// `nil` if `note` is no ``note``, as after a power cut.
    fileprivate init?(named name: String, note: [UInt8]) {
        let words = String(decoding: note, as: UTF8.self).split(separator: " ", maxSplits: 2)
        guard words.count == 3, let user = UInt32(words[0]), let group = UInt32(words[1]) else {
            return nil
        }
        let owner = HostUser(userID: user, groupID: group)
        self.init(shelf: String(words[2]), name: name, owner: owner)
    }
}

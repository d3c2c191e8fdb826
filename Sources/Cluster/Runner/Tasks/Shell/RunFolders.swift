// The folders in which runs find their scripts and files.

internal import Platform
internal import Sealing
internal import Synchronization
internal import Vocabulary

/// Makes a folder for each run that brings files, and removes it; called on the keeper's loop only.
///
/// All lie in one folder of the runner's, the shelf, which others can pass and not list. A note in
/// the data folder names the shelf, so that the next life finds what this one leaves.
final class RunFolders: Sendable {
    private let place: String
    private let note: String
    private let loop: EventLoop
    private let log: DaemonLog
    private let removals = Atomic(0)

    /// `place`: Where the shelf is made; every user of tasks has to reach it.
    init(in place: String, dataFolder: String, on loop: EventLoop, log: DaemonLog) {
        self.place = place
        note = dataFolder + "/run-folders"
        self.loop = loop
        self.log = log
    }

    /// One run's folder.
    struct Folder: Sendable {
        fileprivate let shelf: String
        fileprivate let name: String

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
            let shelf = try preparedShelf()
            let folder = Folder(shelf: shelf, name: Self.unguessableName())
            begun = folder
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
    func remove(_ folder: Folder) {
        removals.add(1, ordering: .relaxed)
        let finish: @Sendable (SystemError?) -> Void = { [self] error in
            if let error {
                log.warning("run.folder-left", ["folder": folder.path, "error": "\(error)"])
            }
            // On the loop, lest it go between its check and the next folder in it.
            loop.call { [self] in
                OpenFolder.removeIfEmpty(folder.shelf)
                removals.subtract(1, ordering: .releasing)
            }
        }
        do throws(SystemError) {
            try DetachedThread.start("rota-sweep") { finish(Self.failure(ofRemoving: folder)) }
        } catch {
            finish(error)
        }
    }

    /// Removes all that a previous life has left; call it before the first folder is made.
    func removeLeftovers() {
        guard let shelf = notedShelf, Self.isOwn(shelf) else { return }
        for name in FileStore.names(in: shelf) ?? [] { remove(Folder(shelf: shelf, name: name)) }
        OpenFolder.removeIfEmpty(shelf)
    }

    private var notedShelf: String? {
        (try? FileStore.read(note)).map { String(decoding: $0, as: UTF8.self) }
    }

    /// The shelf is there only while something is on it, so somebody else may have taken its name.
    private func preparedShelf() throws(SystemError) -> String {
        let prefix = "\(place)/rota-runs-"
        if let shelf = notedShelf, shelf.hasPrefix(prefix),
            Self.isOwn(shelf) || (try? OpenFolder.makeUnlisted(shelf)) != nil
        {
            return shelf
        }
        let shelf = prefix + Self.unguessableName()
        try FileStore.replace(note, with: Array(shelf.utf8))
        try OpenFolder.makeUnlisted(shelf)
        return shelf
    }

    private static func isOwn(_ shelf: String) -> Bool {
        (try? OpenFolder(shelf))?.ownerID == HostUser.ownID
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
                if isOwn(folder.shelf) { try OpenFolder(folder.shelf).remove(folder.name) }
                return nil
            } catch {
                failure = error
            }
        }
        return failure
    }
}

internal import ClusterAccess
internal import Platform
internal import Synchronization
internal import Vocabulary

/// A file with the context by which other terminals find a running `rota dev`.
///
/// It is valid only while the lock file next to it is held, so a killed process leaves no stale
/// context behind.
final class DevContextFile: Sendable {
    /// The context's name, which avoids `dev` because many users already have one by that name.
    static let contextName = "rota-dev"

    static let fileNames = [lockName, contextFileName]
    private static let lockName = "lock"
    private static let contextFileName = "context.json"

    /// The folder of the context file, and the default folder for the cluster's data.
    let folder: String
    private let lock: Mutex<FileLock>

    /// Takes the lock in the first writable candidate folder.
    ///
    /// - Throws: If no folder is writable, or if this user is already running `rota dev`.
    init(in system: CommandEnvironment) throws(Failure) {
        let candidateFolders = Self.candidateFolders(in: system)
        let usable = candidateFolders.first { folder in
            bestEffort { try FileStore.makePrivateFolder(folder) }
            return ifSuccessful { try FileLock(path: Self.lockFile(in: folder)) } != nil
        }
        guard let usable, let lock = ifSuccessful({ try FileLock(path: Self.lockFile(in: usable)) })
        else {
            throw Failure(
                "The folder \(candidateFolders[0]) cannot be written to",
                next: "set HOME or XDG_STATE_HOME to a writable folder"
            )
        }
        folder = usable
        // Wait briefly, because a process that only checks the lock also holds it for a moment.
        guard ifSuccessful({ try lock.lock(within: .milliseconds(200)) }) == true else {
            throw Failure(
                .conflict,
                "rota dev is already running"
                    + (lock.holder().map { ", as process \($0.processID)" } ?? ""),
                next: "rota status, or stop it with Ctrl-C"
            )
        }
        self.lock = Mutex(lock)
        FileStore.discard(Self.contextFile(in: folder))
    }

    /// Writes `context` to the file, so that other commands can reach the cluster.
    func publish(_ context: ClusterContext) throws(SystemError) {
        var file = ContextFile()
        file.contexts[Self.contextName] = context
        try FileStore.replace(Self.contextFile(in: folder), with: file.bytes)
    }

    /// Returns the context of this user's running `rota dev`, if any.
    static func context(in system: CommandEnvironment) -> ClusterContext? {
        let folder = candidateFolders(in: system).first { folder in
            ifSuccessful { try FileLock.isHeld(path: lockFile(in: folder)) } == true
        }
        guard let folder, let bytes = ifAvailable({ try FileStore.read(contextFile(in: folder)) })
        else {
            return nil
        }
        return ContextFile(bytes)?.contexts[contextName]
    }

    /// The candidate folders; the program's own folder is the fallback for users without a home.
    private static func candidateFolders(in system: CommandEnvironment) -> [String] {
        ([system.folders.state] + [OwnProgram.folder].compactMap(\.self)).map { $0 + "/dev" }
    }

    private static func lockFile(in folder: String) -> String { "\(folder)/\(lockName)" }
    private static func contextFile(in folder: String) -> String { "\(folder)/\(contextFileName)" }
}

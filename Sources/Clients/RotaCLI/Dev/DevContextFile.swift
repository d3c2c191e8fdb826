// How other terminals find a running `rota dev`.

internal import ClusterAccess
internal import Platform
internal import Synchronization
internal import Vocabulary

/// A context in a file, which counts for as long as a lock beside it is held.
///
/// So nothing is left that counts when its process is killed.
final class DevContextFile: Sendable {
    /// The name of its context; many have one called `dev` of their own.
    static let contextName = "rota-dev"

    static let fileNames = [lockName, contextFileName]
    private static let lockName = "lock"
    private static let contextFileName = "context.json"

    /// Where it is, and the cluster's data unless another place is named.
    let folder: String
    private let lock: Mutex<FileLock>

    /// Takes the first of the user's places that can be written to.
    ///
    /// - Throws: That there is none, or that another `rota dev` of this user runs.
    init(in world: World) throws(Failure) {
        let places = Self.places(in: world)
        let usable = places.first { folder in
            bestEffort { try FileStore.makePrivateFolder(folder) }
            return ifSuccessful { try FileLock(path: Self.lockFile(in: folder)) } != nil
        }
        guard let usable, let lock = ifSuccessful({ try FileLock(path: Self.lockFile(in: usable)) })
        else {
            throw Failure(
                .failed,
                "The folder \(places[0]) cannot be written to",
                next: "set HOME or XDG_STATE_HOME to a folder of yours"
            )
        }
        folder = usable
        // Whoever only looks holds the lock for a moment too.
        guard ifSuccessful({ try lock.lock(within: .milliseconds(200)) }) == true else {
            throw Failure(
                .conflict,
                "rota dev runs already"
                    + (lock.holder().map { ", as process \($0.processID)" } ?? ""),
                next: "rota status, or end it with Ctrl-C"
            )
        }
        self.lock = Mutex(lock)
        FileStore.discard(Self.contextFile(in: folder))
    }

    /// Lets other commands go to `context`.
    func publish(_ context: ClusterContext) throws(SystemError) {
        var file = ContextFile()
        file.contexts[Self.contextName] = context
        try FileStore.replace(Self.contextFile(in: folder), with: file.bytes)
    }

    /// That of this user's `rota dev`, if one runs.
    static func context(in world: World) -> ClusterContext? {
        let folder = places(in: world).first { folder in
            ifSuccessful { try FileLock.isHeld(path: lockFile(in: folder)) } == true
        }
        guard let folder, let bytes = ifAvailable({ try FileStore.read(contextFile(in: folder)) })
        else {
            return nil
        }
        return ContextFile(bytes)?.contexts[contextName]
    }

    /// A user without a home can still write to the folder that they have unpacked.
    private static func places(in world: World) -> [String] {
        ([world.folders.state] + [OwnProgram.folder].compactMap(\.self)).map { $0 + "/dev" }
    }

    private static func lockFile(in folder: String) -> String { "\(folder)/\(lockName)" }
    private static func contextFile(in folder: String) -> String { "\(folder)/\(contextFileName)" }
}

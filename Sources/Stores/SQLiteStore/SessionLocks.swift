internal import LockLease
internal import Platform
internal import Vocabulary

/// The file locks, which the kernel releases on exit, that show which processes are still alive.
///
/// Each session's process holds `<store>.sessions/<id>.lock` for the life of the session. Being
/// able to lock that file proves, within milliseconds and without a clock, that the process is
/// gone. A stopped process (SIGSTOP) keeps its lock; its session times out instead.
///
/// `<id>.hold` is locked by the runner that supervises the session's runs after that process is
/// gone. While it is locked, and until its ``HoldDeadline`` (when workers' leases end), the session
/// is not known to be dead, just as on other stores.
struct SessionLocks: ~Copyable {
    private let folder: String
    private var held: [SessionID: FileLock] = [:]

    init(path: String) {
        folder = path + ".sessions"
    }

    /// Takes the lock of a new session that other processes cannot see yet.
    mutating func acquire(_ session: SessionID) throws(StoreError) {
        try withStoreErrors {
            try FileStore.makeFolder(folder, mode: 0o700)
            let lock = try FileLock(path: file(of: session))
            guard try lock.tryLock() else {
                let wouldBlock: Int32 = 11
                throw SystemError(code: wouldBlock, while: "lock \(file(of: session))")
            }
            held[session] = lock
        }
    }

    /// Takes the lock of a previous process's session, and returns whether this process holds it.
    mutating func reacquire(_ session: SessionID) -> Bool {
        if held[session] != nil { return true }
        guard let lock = ifSuccessful({ try FileLock(path: file(of: session)) }),
            ifSuccessful({ try lock.tryLock() }) == true
        else { return false }
        held[session] = lock
        return true
    }

    /// Releases a session's lock and deletes its files, if this process holds the lock.
    mutating func drop(_ session: SessionID) {
        guard held.removeValue(forKey: session) != nil else { return }
        remove(session)
    }

    /// Releases all locks, as process exit would.
    mutating func dropAll() {
        held = [:]
    }

    /// Whether the process behind a live session is certainly gone.
    ///
    /// This process's own locks are not probed, and a missing file proves nothing.
    func isGone(_ session: SessionID) -> Bool {
        guard held[session] == nil,
            ifSuccessful({ try FileLock.isHeld(path: file(of: session)) }) == false
        else { return false }
        // The hold file must be missing or unlocked, and its deadline must have passed.
        return ifSuccessful { try FileLock.isHeld(path: holdFile(of: session)) != true } == true
            && HoldDeadline(ofHoldFile: holdFile(of: session)).hasPassed(at: SystemClock.monotonic)
    }

    /// Deletes the files of an ended session, whichever process created them.
    func clear(_ session: SessionID) {
        guard held[session] == nil else { return }
        remove(session)
    }

    func holdFile(of session: SessionID) -> String {
        "\(folder)/\(session.rawValue).hold"
    }

    private func remove(_ session: SessionID) {
        FileStore.discard(file(of: session))
        FileStore.discard(holdFile(of: session))
        FileStore.discard(HoldDeadline(ofHoldFile: holdFile(of: session)).path)
    }

    private func file(of session: SessionID) -> String {
        "\(folder)/\(session.rawValue).lock"
    }
}

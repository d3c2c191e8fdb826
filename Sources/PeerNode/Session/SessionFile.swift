// The saved session that a node's next process can resume.

internal import Documents
internal import Platform
internal import Runner
internal import Vocabulary

/// The file in which a node records its session, its renewable proof of life in the store.
///
/// A session is resumed only on the same boot of the same machine, with the same store, and once
/// the process that held it is gone, so a copy of the folder elsewhere resumes nothing.
struct SessionFile {
    let dataFolder: String

    private var path: String { RunnerFile.sessionPath(in: dataFolder) }

    /// Whether a session file exists, as left by a previous process.
    var exists: Bool { FileStore.exists(path) }

    /// Records that this process holds `session` in the store identified by `store`.
    func write(_ session: SessionID, at store: String) throws(SystemError) {
        let ours = ProcessTable.entry(of: Machine.processID)
        let value: Value = [
            "session": .integer(session.rawValue),
            "store": .string(store),
            "boot": .string(BootIdentity.current),
            "pid": .integer(Int64(Machine.processID)),
            "start": .integer(Int64(clamping: ours?.startTime ?? 0)),
        ]
        try FileStore.rewrite(path, with: JSON.bytes(value), mode: 0o600)
    }

    /// Returns this folder's last session in the store identified by `store`, if its process is gone.
    ///
    /// - Throws: If the file exists but cannot be read.
    func former(at store: String) throws -> FormerSession? {
        guard let bytes = try FileStore.readIfPresent(path) else { return nil }
        let value = try JSON.parse(bytes)
        guard let session = value["session"]?.integer, let processID = value["pid"]?.integer,
            let startTime = value["start"]?.integer
        else { throw UnreadableValue() }
        guard value["store"]?.string == store else { return nil }
        let isOfThisBoot = value["boot"]?.string == BootIdentity.current
        let holder = ProcessTable.entry(of: Int32(truncatingIfNeeded: processID))
        let isGone = holder.map { $0.isZombie || $0.startTime != UInt64(clamping: startTime) }
        guard !isOfThisBoot || isGone ?? true else { return nil }
        return FormerSession(id: SessionID(session), isOfThisBoot: isOfThisBoot)
    }
}

/// The session of a node's previous process.
struct FormerSession: Equatable {
    let id: SessionID
    let isOfThisBoot: Bool

    /// The session, if this process may continue it.
    var resumable: SessionID? { isOfThisBoot ? id : nil }
}

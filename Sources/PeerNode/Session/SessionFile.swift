// The saved session that a node's next process can resume.

internal import Documents
internal import Platform
internal import Runner
internal import Vocabulary

/// The file in which a node records its session.
///
/// A session is resumed only on the same boot of the same machine, with the same store, and once
/// the process that held it is gone, so a copy of the folder elsewhere resumes nothing.
struct SessionFile {
    private static let earlierLimit = 16

    let dataFolder: String

    private var path: String { RunnerFile.sessionPath(in: dataFolder) }

    /// Whether a session file exists, as left by a previous process.
    var exists: Bool { FileStore.exists(path) }

    /// Records that this process holds `session` in the store `store`, after the `earlier` ones.
    func write(
        _ session: SessionID,
        after earlier: [SessionID],
        at store: String
    ) throws(SystemError) {
        let ours = ProcessTable.entry(of: Machine.processID)
        let value: Value = [
            "session": .integer(session.rawValue),
            "earlier": .array(earlier.suffix(Self.earlierLimit).map { .integer($0.rawValue) }),
            "store": .string(store),
            "machine": .string(BootIdentity.hardware),
            "boot": .string(BootIdentity.current),
            "pid": .integer(Int64(Machine.processID)),
            "start": .integer(Int64(clamping: ours?.startTime ?? 0)),
        ]
        try FileStore.rewrite(path, with: JSON.bytes(value), mode: 0o600)
    }

    /// Returns this folder's last sessions in the store `store`, if their processes are gone.
    ///
    /// - Throws: If the file exists but cannot be read.
    func former(at store: String) throws -> FormerSessions? {
        guard let bytes = try FileStore.readIfPresent(path) else { return nil }
        let value = try JSON.parse(bytes)
        guard let session = value["session"]?.integer, let processID = value["pid"]?.integer,
            let startTime = value["start"]?.integer
        else { throw UnreadableValue() }
        guard value["store"]?.string == store else { return nil }
        let isOfThisBoot = value["boot"]?.string == BootIdentity.current
        let holder = ProcessTable.entry(of: Int32(truncatingIfNeeded: processID))
        let isGone =
            holder.map { $0.isZombie || $0.startTime != UInt64(clamping: startTime) } ?? true
        // Another boot ID on the same hardware means a reboot; on other hardware this is a copy.
        let machine = BootIdentity.hardware
        let isRebooted = !machine.isEmpty && value["machine"]?.string == machine
        guard isOfThisBoot ? isGone : isRebooted else { return nil }
        let earlier = (value["earlier"]?.array ?? []).compactMap(\.integer)
        return FormerSessions(
            ids: (earlier + [session]).map { SessionID($0) },
            isOfThisBoot: isOfThisBoot
        )
    }
}

/// The last sessions of a node's previous processes, oldest first.
struct FormerSessions: Equatable {
    let ids: [SessionID]
    let isOfThisBoot: Bool

    /// The last session, if this process may continue it.
    var resumable: SessionID? { isOfThisBoot ? ids.last : nil }
}

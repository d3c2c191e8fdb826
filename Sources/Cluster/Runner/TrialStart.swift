internal import Platform

/// Finds out whether this host can start tasks at all, whatever their jobs say; it may block.
struct TrialStart: Sendable {
    /// No program can have this path, so the child ends just before it would load one.
    private static let program = "/dev/null/trial"

    let host: TaskHost
    let dataFolder: String

    /// Returns why the host can start no task; `nil` if it can.
    func failure(checkingJournal: Bool) -> String? {
        if let shortage = CgroupHeadroom.shortage() { return shortage }
        do {
            try startProcess()
            try host.checkRule()
            if checkingJournal { try writeBesideJournal() }
            return nil
        } catch {
            return "\(error)"
        }
    }

    private func startProcess() throws(SpawnError) {
        var command = ChildCommand(program: Self.program)
        command.diesWithParentThread = true
        do throws(SpawnError) {
            _ = try command.start(named: "trial-\(Machine.processID)", under: host.cgroups)
        } catch {
            guard error == .noSuchProgram(Self.program) else { throw error }
        }
    }

    /// Needs much more room than one run does, so that a node does not return to a full disk.
    private func writeBesideJournal() throws(SystemError) {
        let path = dataFolder + "/disk-probe"
        defer { FileStore.discard(path) }
        try FileStore.rewrite(path, with: Array(repeating: 1, count: 1 << 20), mode: 0o600)
    }
}

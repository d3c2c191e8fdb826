// Runs that count as over, although nobody has seen their work end.

/// Why something of a run may still be at work, although the run is no longer running.
///
/// A run is closed as `lost` so that its job can go on. That proves nothing of its processes.
package enum UnconfirmedEnd: String, CaseIterable, Sendable {
    /// Its node was lost, and has not said since that its processes are gone.
    case nodeSilent = "node-silent"
    /// Its worker or executor has not said that its handler has returned.
    case handlerSilent = "handler-silent"
    /// A request or statement was given up, and its server has not said that the work is over.
    case serverSilent = "server-silent"
    /// The kernel has not ended all of its processes, as when they wait for a disk.
    case survivedKill = "survived-kill"

    /// How a runner says this in a run's reason and log; `nil`: only others can have this doubt.
    package var note: Reason? {
        switch self {
        case .nodeSilent: nil
        case .handlerSilent: Reasons.endings.handlerUnconfirmed()
        case .serverSilent: Reasons.endings.serverUnconfirmed()
        case .survivedKill: Reasons.endings.survivedKill()
        }
    }

    /// What the record of `run` leaves in doubt; `nil` if it runs, or is known to be over.
    ///
    /// - Parameters:
    ///   - run: As the store has it.
    ///   - isLost: Whether it is lost, also if it is still open and its session is gone.
    ///   - task: That of its job; `nil` if the job is gone.
    package init?(of run: RunRecord, isLost: Bool, task: TaskSpec?) {
        let ending = run.ending
        let doubt =
            ending.facts == nil
            ? LegacyEndings.doubt(ofReason: ending.text, isLost: isLost, task: task) : ending.doubt
        guard let doubt else { return nil }
        // The store does not know where the work of a lost node is done.
        self = doubt == .nodeSilent && task?.app != nil ? .handlerSilent : doubt
    }

    /// What is not known of a run of `node`.
    package func detail(on node: String) -> String {
        switch self {
        case .nodeSilent: "Node \(node) has not confirmed that the run's processes are gone."
        case .handlerSilent: "The application has not confirmed that the run's handler has ended."
        case .serverSilent:
            "The run's server or database has not confirmed that the work has ended."
        case .survivedKill: "Processes of the run were still there on \(node) after KILL."
        }
    }

    /// What to do about it.
    package func hint(on node: String) -> String {
        switch self {
        case .nodeSilent:
            "start rota-node on \(node), which ends them, and ask again; or end them there yourself"
        case .handlerSilent: "end or restart the application's process; rota worker list names it"
        case .serverSilent: "look on that server whether the work goes on, and end it there"
        case .survivedKill: "look on \(node) for what they wait for: ps -eo pid,stat,wchan,cmd"
        }
    }
}

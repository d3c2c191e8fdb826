/// The reason why a run's work may continue although the run is no longer running.
///
/// A run is closed as `lost` so that its job can continue; that does not prove that its processes
/// ended.
package enum UnconfirmedEnd: String, CaseIterable, Sendable {
    /// The node was lost, and has not reported since that the run's processes are gone.
    case nodeSilent = "node-silent"
    /// The worker or executor has not reported that the handler returned.
    case handlerSilent = "handler-silent"
    /// A request or statement was abandoned, and its server has not confirmed that the work ended.
    case serverSilent = "server-silent"
    /// The kernel has not ended all of the run's processes, as when they are blocked on a disk.
    case survivedKill = "survived-kill"

    /// The note that a runner adds to the run's reason and log; `nil` if no runner reports this.
    package var note: Reason? {
        switch self {
        case .nodeSilent: nil
        case .handlerSilent: Reasons.endings.handlerUnconfirmed()
        case .serverSilent: Reasons.endings.serverUnconfirmed()
        case .survivedKill: Reasons.endings.survivedKill()
        }
    }

    /// Determines why the end of `run` is unconfirmed; `nil` if it is running or known to be over.
    ///
    /// - Parameters:
    ///   - run: The stored record.
    ///   - isLost: Whether the run is lost, which includes an open run whose session is gone.
    ///   - task: The job's task; `nil` if the job is gone.
    package init?(of run: RunRecord, isLost: Bool, task: TaskSpec?) {
        let ending = run.ending
        let unconfirmed =
            ending.details == nil
            ? LegacyEndings.unconfirmedEnd(ofReason: ending.text, isLost: isLost, task: task)
            : ending.unconfirmedEnd
        guard let unconfirmed else { return nil }
        // The store does not record whether a lost node's run was executing in an application.
        self = unconfirmed == .nodeSilent && task?.app != nil ? .handlerSilent : unconfirmed
    }

    /// Returns a message that explains what is unconfirmed about a run on `node`.
    package func detail(on node: String) -> String {
        switch self {
        case .nodeSilent: "Node \(node) has not confirmed that the run's processes are gone."
        case .handlerSilent: "The application has not confirmed that the run's handler has ended."
        case .serverSilent:
            "The run's server or database has not confirmed that the work has ended."
        case .survivedKill: "The run's processes were still running on \(node) after KILL."
        }
    }

    /// Returns the suggested action for a run on `node`.
    package func hint(on node: String) -> String {
        switch self {
        case .nodeSilent:
            "start rota-node on \(node), which kills them, and retry; or kill them there yourself"
        case .handlerSilent: "stop or restart the application's process; rota worker list shows it"
        case .serverSilent:
            "check on that server whether the work is still running, and stop it there"
        case .survivedKill:
            "check on \(node) what the run's processes are blocked on: ps -eo pid,stat,wchan,cmd"
        }
    }
}

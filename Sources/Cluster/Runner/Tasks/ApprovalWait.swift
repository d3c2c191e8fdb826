// A task that waits for a person.

internal import Platform
internal import Vocabulary

/// Keeps its run open until the deadline, or until a decision closes the run in the store.
struct ApprovalWait: ProcesslessTask {
    let loop: EventLoop
    let receive: TaskReceiver

    func end(_ signal: EndSignal, in snapshot: ProcessSnapshot) {
        loop.call {
            receive(.outputClosed)
            receive(.ended(.failed("nobody has answered")))
        }
    }
}

extension ApprovalTask.Fallback {
    /// The run's final state and message when the deadline has passed.
    var verdict: (RunState, String) {
        switch self {
        case .refuse: (.timedOut, "nobody has answered in time, which counts as refused")
        case .approve: (.succeeded, "nobody has answered in time, which counts as approved")
        case .skip: (.skipped, "nobody has answered in time")
        }
    }
}

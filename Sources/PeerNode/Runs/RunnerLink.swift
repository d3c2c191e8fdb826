internal import Platform

/// Where a ``RunnerConnection`` stands; `failures` counts the attempts since a runner was ready.
///
///     connecting → handshake → ready → replacing
///         ↑____________|_________|_________|      (the channel ends)
enum RunnerLink {
    /// No runner is connected.
    case connecting(failures: Int)
    /// The runner is listing its runs, and is sent no requests yet.
    case handshake(LineChannel, failures: Int)
    case ready(LineChannel)
    /// A runner of an older release has been asked to stop, and is sent nothing more.
    case replacing(LineChannel)
    /// The node is shutting down; no phase follows.
    case closed

    var channel: LineChannel? {
        switch self {
        case .handshake(let channel, _), .ready(let channel), .replacing(let channel): channel
        case .connecting, .closed: nil
        }
    }

    /// The channel, if the runner takes requests.
    var readyChannel: LineChannel? {
        if case .ready(let channel) = self { channel } else { nil }
    }

    /// The phase after the channel has ended, or an attempt to connect has failed.
    var afterFailure: RunnerLink {
        switch self {
        case .connecting(let failures), .handshake(_, let failures):
            .connecting(failures: failures + 1)
        case .ready: .connecting(failures: 0)
        // The old runner needs a moment to exit.
        case .replacing: .connecting(failures: 1)
        case .closed: .closed
        }
    }
}

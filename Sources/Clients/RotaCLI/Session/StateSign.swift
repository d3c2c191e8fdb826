// The symbols and colours of states.

internal import API
internal import Messages
internal import Vocabulary

/// The symbol and colour of a state, so that colour is never the only cue.
enum StateSign {
    case active, good, bad, over, doubtful, paused, other

    /// The cell of a run's, a job's or a member's state.
    static func cell(_ word: String) -> Cell {
        let others: [String: Self] = [
            "alive": .good, "dead": .bad, "left": .bad, "suspect": .doubtful, "draining": .doubtful,
            "stale": .doubtful, "paused": .paused, RunState.runningWord: .active,
            RunView.approvalWord: .doubtful,
        ]
        return (RunState(rawValue: word)?.sign ?? others[word] ?? .other).cell(word)
    }

    /// Returns a cell that shows `word` after this symbol.
    func cell(_ word: String) -> Cell {
        switch self {
        case .active: Cell(word, .active, sign: "▶")
        case .good: Cell(word, .good, sign: "✓")
        case .bad: Cell(word, .bad, sign: "✕")
        case .over: Cell(word, .dim, sign: "–")
        case .doubtful: Cell(word, .warning, sign: "!")
        case .paused: Cell(word, .warning, sign: "‖")
        case .other: Cell(word, .dim, sign: "·")
        }
    }
}

/// A state type whose values each have a display symbol.
protocol Signed: WireEnum {
    var sign: StateSign { get }
}

extension Signed {
    /// The state names that a list can show and a filter accepts.
    static var words: [String] { exposedCases.map(\.word) }
}

extension OpenEnum where Known: Signed {
    var cell: Cell { (known?.sign ?? .other).cell(text) }
}

extension RunState: Signed {
    var sign: StateSign {
        switch self {
        case .open: .active
        case .succeeded: .good
        case .failed, .timedOut, .killed: .bad
        case .skipped, .returned: .over
        case .lost: .doubtful
        }
    }
}

extension Message.State: Signed {
    var sign: StateSign {
        switch self {
        case .waiting: .other
        case .sending: .active
        case .sent: .good
        case .refused, .expired: .bad
        case .unknown: .doubtful
        case .withdrawn: .over
        }
    }
}

extension WorkerView.State: Signed {
    var sign: StateSign {
        switch self {
        case .idle, .registered: .good
        case .working: .active
        case .draining, .leaving: .doubtful
        case .drained: .paused
        case .silent: .bad
        }
    }
}

extension BackfillStatusView.State: Signed {
    var sign: StateSign {
        switch self {
        case .running: .active
        case .succeeded: .good
        case .failed: .bad
        case .cancelled: .over
        }
    }
}

extension BackfillStatusView.ItemState: Signed {
    var sign: StateSign {
        switch self {
        case .waiting, .unknown: .other
        case .running: .active
        case .succeeded: .good
        case .failed: .bad
        case .cut: .paused
        case .notRun: .over
        }
    }
}

// The symbols and colours of states.

internal import API
internal import Messages
internal import Vocabulary

/// The symbol and colour of a state, so that colour is never the only cue.
enum StateSign {
    /// The categories of states; `ended` is an end that counts as neither success nor failure.
    case active, good, bad, ended, warning, paused, other

    /// The cell of a run's, a job's or a member's state.
    static func cell(_ word: String) -> Cell {
        let others: [String: Self] = [
            "alive": .good, "dead": .bad, "left": .bad, "suspect": .warning, "draining": .warning,
            "stale": .warning, "paused": .paused, RunState.runningName: .active,
            RunView.approvalWord: .warning,
        ]
        return (RunState(rawValue: word)?.sign ?? others[word] ?? .other).cell(word)
    }

    /// Returns a cell that shows `word` after this symbol.
    func cell(_ word: String) -> Cell {
        switch self {
        case .active: Cell(word, .active, sign: "▶")
        case .good: Cell(word, .good, sign: "✓")
        case .bad: Cell(word, .bad, sign: "✕")
        case .ended: Cell(word, .dim, sign: "–")
        case .warning: Cell(word, .warning, sign: "!")
        case .paused: Cell(word, .warning, sign: "‖")
        case .other: Cell(word, .dim, sign: "·")
        }
    }
}

/// A state type whose values each have a display symbol.
protocol DisplayableState: WireEnum {
    var sign: StateSign { get }
}

extension DisplayableState {
    /// The state names that a list can show and a filter accepts.
    static var words: [String] { exposedCases.map(\.word) }
}

extension OpenEnum where Known: DisplayableState {
    var cell: Cell { (known?.sign ?? .other).cell(text) }
}

extension RunState: DisplayableState {
    var sign: StateSign {
        switch self {
        case .open: .active
        case .succeeded: .good
        case .failed, .timedOut, .killed: .bad
        case .skipped, .returned: .ended
        case .lost: .warning
        }
    }
}

extension Message.State: DisplayableState {
    var sign: StateSign {
        switch self {
        case .waiting: .other
        case .sending: .active
        case .sent: .good
        case .refused, .expired: .bad
        case .unknown: .warning
        case .withdrawn: .ended
        }
    }
}

extension WorkerView.State: DisplayableState {
    var sign: StateSign {
        switch self {
        case .idle, .registered: .good
        case .working: .active
        case .draining, .leaving: .warning
        case .drained: .paused
        case .silent: .bad
        }
    }
}

extension BackfillStatusView.State: DisplayableState {
    var sign: StateSign {
        switch self {
        case .running: .active
        case .succeeded: .good
        case .failed: .bad
        case .cancelled: .ended
        }
    }
}

extension BackfillStatusView.ItemState: DisplayableState {
    var sign: StateSign {
        switch self {
        case .waiting, .unknown: .other
        case .running: .active
        case .succeeded: .good
        case .failed: .bad
        case .cut: .paused
        case .notRun: .ended
        }
    }
}

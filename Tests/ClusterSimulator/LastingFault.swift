// One kind of call to the store that fails or hangs on every node, until it is repaired.

/// The fault of a ``JudgedScenario``.
package struct LastingFault: Sendable, CustomStringConvertible {
    enum Call: String, CaseIterable, Sendable {
        case open, renew, sessions, expire, takeOver, claim, cursors, finish, pendingStarts, head
        /// Those of the ledger and of timers.
        case otherReads, otherWrites
    }

    enum FailureMode: Sendable {
        case fails, hangs
        /// It hangs where no monitor sees it, which models an unforeseen cause.
        case stalls
    }

    package static let all: [Self] =
        Call.allCases.flatMap {
            [Self(call: $0, failureMode: .fails), Self(call: $0, failureMode: .hangs)]
        }
        + [Call.claim, .pendingStarts, .takeOver].map { Self(call: $0, failureMode: .stalls) }

    let call: Call
    let failureMode: FailureMode

    package var description: String { "\(call) \(failureMode)" }
}

extension StoreRequest {
    /// `nil` for those that a node needs only after an edit, or never.
    var call: LastingFault.Call? {
        switch self {
        case .open: .open
        case .renew: .renew
        case .sessions: .sessions
        case .expire: .expire
        case .takeOver: .takeOver
        case .claim: .claim
        case .cursors: .cursors
        case .finish: .finish
        case .pendingStarts: .pendingStarts
        case .head: .head
        case .work(let isWriting, _): isWriting ? .otherWrites : .otherReads
        case .identify, .close, .changes, .snapshot, .object, .commit, .pendingStart, .kill, .runs,
            .lastRun, .prune, .accept:
            nil
        }
    }
}

// A run that is no longer running, and of which something may still be at work.

internal import Vocabulary

/// What a master says of a run whose end nobody has confirmed.
struct EndInDoubt {
    let id: String
    let state: String
    let detail: String
    let hint: String

    /// `nil` if `run`, as `GET /v1/runs/ID` answers it, runs or is known to be over.
    init?(_ run: Value) {
        id = run.text("id").plain
        state = run.text("state").plain
        if let told = run["unconfirmed"] {
            guard told != .null else { return nil }
            detail = told.text("detail").plain
            hint = told.text("hint").plain
        } else {
            // A master of release 0.2.0 does not tell which lost runs are confirmed.
            let noted = UnconfirmedEnd(notedIn: run.text("reason"))
            guard noted != nil || state == RunState.lost.rawValue else { return nil }
            let doubt = noted ?? .nodeSilent
            detail = doubt.detail(on: run.text("node").plain)
            hint = doubt.hint(on: run.text("node").plain)
        }
    }

    /// For a command that has not promised to wait for the end.
    var warning: String { "! \(detail)\n  Try: \(hint)" }

    /// For one that has; `others` is how many more runs are in doubt.
    func failure(andOthers others: Int = 0) -> Failure {
        Failure(
            .unconfirmed,
            "Run \(id) is \(state), but may still be at work"
                + (others > 0 ? "; so may \(others) more" : ""),
            why: detail,
            next: hint
        )
    }
}

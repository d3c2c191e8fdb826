// A run that is no longer running, and of which something may still be at work.

internal import API
internal import Vocabulary

/// What a master says of a run whose end nobody has confirmed.
struct EndInDoubt {
    let id: String
    let state: String
    let detail: String
    let hint: String

    /// `nil` if `run`, as `GET /v1/runs/ID` answers it, runs or is known to be over.
    init?(_ run: RunView) {
        // A master of release 0.2.0 does not tell which lost runs are confirmed.
        let legacy = run.ending == nil ? LegacyEndings.doubt(notedIn: run.reason) : nil
        let noted = legacy ?? (run.state == .lost ? .nodeSilent : nil)
        let told: RunView.Doubt? = run.doubt ?? noted.map { RunView.Doubt($0, on: run.node) }
        guard let doubt = told else { return nil }
        id = run.id.text.plain
        state = run.state.text.plain
        detail = doubt.detail.plain
        hint = doubt.hint.plain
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

internal import API
internal import Vocabulary

/// A master's report on a run that is no longer open, but whose task may still be running.
struct UnconfirmedEndWarning {
    let id: String
    let state: String
    let detail: String
    let hint: String

    /// Returns `nil` if `run`, from `GET /v1/runs/ID`, is still running or confirmed to have ended.
    init?(_ run: RunView) {
        // A master of release 0.2.0 does not report which lost runs are confirmed.
        let legacy = run.ending == nil ? LegacyEndings.unconfirmedEnd(recordedIn: run.reason) : nil
        let cause = legacy ?? (run.state == .lost ? .nodeSilent : nil)
        let reported: RunView.Doubt? =
            run.unconfirmedEnd ?? cause.map { RunView.Doubt($0, on: run.node) }
        guard let unconfirmedEnd = reported else { return nil }
        id = run.id.text.sanitized
        state = run.state.text.sanitized
        detail = unconfirmedEnd.detail.sanitized
        hint = unconfirmedEnd.hint.sanitized
    }

    /// The warning for a command that does not wait for the run to end.
    var warning: String { "! \(detail)\n  Try: \(hint)" }

    /// Returns the error for a command that waits; `others` counts further unconfirmed runs.
    func failure(andOthers others: Int = 0) -> Failure {
        Failure(
            .unconfirmed,
            "Run \(id) is \(state), but may still be running"
                + (others > 0 ? "; so may \(others) more" : ""),
            why: detail,
            next: hint
        )
    }
}

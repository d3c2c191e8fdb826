// What people read of a run's parts and of an approval that waits.

internal import API
internal import Vocabulary

extension RunView {
    /// What stands in the place of `running` while it waits for a person.
    static let approvalWord = "needs-approval"

    /// Its state as lists show it.
    var stateWord: String { approval == nil ? state.text : Self.approvalWord }

    /// The same for its instant, where it is a part.
    var wholeStateWord: String { parts?.state.text ?? stateWord }
}

extension RunView.Parts {
    /// Such as `1 of 4 failed`.
    var words: String {
        let verb = counts.failed > 0 ? "failed" : "ended"
        return "\(counts.failed > 0 ? counts.failed : counts.ended) of \(counts.count) \(verb)"
    }
}

extension RunView.Approval {
    /// Who may answer until when, and what happens then.
    func terms(_ time: (Instant) -> String) -> String {
        let people = approvers.isEmpty ? "any operator" : approvers.joined(separator: " or ")
        let end =
            switch otherwise.known {
            case .approve: "approved"
            case .refuse: "refused"
            case .skip: "skipped"
            case nil: otherwise.text
            }
        return "\(people) may answer until \(time(deadline)); then it is \(end)"
    }
}

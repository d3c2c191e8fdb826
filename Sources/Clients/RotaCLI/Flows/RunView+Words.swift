// Describes a run's pending approval, and its shards: the parallel runs of one scheduled time.

internal import API
internal import Vocabulary

extension RunView {
    /// The state shown instead of `running` while a run waits for approval.
    static let approvalWord = "needs-approval"

    /// The run's state as shown in lists.
    var stateWord: String { approval == nil ? state.text : Self.approvalWord }

    /// The combined state of all shards if the run is a shard, or else the run's own state.
    var combinedStateWord: String { shards?.state.text ?? stateWord }
}

extension RunView.Parts {
    /// A summary of the shards, such as `1 of 4 failed`.
    var summary: String {
        let verb = counts.failed > 0 ? "failed" : "ended"
        return "\(counts.failed > 0 ? counts.failed : counts.ended) of \(counts.count) \(verb)"
    }
}

extension RunView.Approval {
    /// Describes the approvers, the deadline, and the outcome if the deadline passes.
    func terms(_ time: (Instant) -> String) -> String {
        let people = approvers.isEmpty ? "any operator" : approvers.joined(separator: " or ")
        let outcome =
            switch otherwise.known {
            case .approve: "approved"
            case .refuse: "refused"
            case .skip: "skipped"
            case nil: otherwise.text
            }
        return
            "\(people) may approve or refuse until \(time(deadline)); after that it is \(outcome)"
    }
}

// What holds a chain up, in words.

package import LockLease
package import Vocabulary

extension FlowStep {
    /// What holds it up or has stopped it, and how far its parts are.
    package func words(under flow: FlowSpec) -> [String] {
        guard reason.isEmpty else { return [reason] }
        if parts.count > 0 {
            let failed = parts.failed.isEmpty ? "" : ", \(parts.failed.count) of them badly"
            return ["\(parts.ended) of \(parts.count) parts have ended\(failed)"]
        }
        guard phase == .waiting && !isAlone || phase == .passed else { return [] }
        return flow.after.sorted { $0.key < $1.key }.compactMap { name, wanted in
            let whom = name + (awaited[name].map { " of \($0)" } ?? "")
            guard let state = heard[name] else {
                return isOver ? "\(whom) did not end in time" : "waits for \(whom)"
            }
            return wanted.isMet(by: state)
                ? nil : "\(whom) ended as \(state.rawValue), and this wants \(wanted.rawValue)"
        }
    }
}

extension FlowSpec {
    /// `load, rates (ended)`.
    package var afterWords: String {
        after.sorted { $0.key < $1.key }.map { $1 == .succeeded ? $0 : "\($0) (\($1.rawValue))" }
            .joined(separator: ", ")
    }
}

extension RunRecord {
    /// For whom an open approval waits, and until when.
    package func approvalWords(_ job: JobSpec) -> String? {
        guard state.isOpen, case .approval(let task) = job.task else { return nil }
        let whom = task.approvers.isEmpty ? "a person" : task.approvers.joined(separator: " or ")
        return
            """
            waits for \(whom) until \(claimedAt.advanced(by: task.deadline)): rota run approve \
            \(id)
            """
    }
}

package import Vocabulary

/// The options of `rota run mark`: an outcome to record manually, and results to pass downstream.
package struct MarkOptions: Equatable, Sendable {
    /// The longest reason that a person may give for a mark or an approval.
    static let reasonBytes = 1_000

    package let state: RunState
    /// The job to mark in the run's chain, or `nil` for the run's own job.
    package var job: String?
    package var why = ""
    package var results: [String: String] = [:]
    /// Whether to mark even if the dependent jobs have since run for another scheduled time.
    ///
    /// The downstream jobs that the mark starts may then overwrite the data of those runs.
    package var isForced = false

    package init(_ state: RunState) { self.state = state }

    /// Throws if the state is not a successful one, the reason is too long, or a result is invalid.
    func check() throws {
        guard state.isSuccessful else {
            throw Problem.field("state", Problems.starts.markStateWrong())
        }
        guard why.utf8.count <= Self.reasonBytes else {
            throw Problem.field("reason", Problems.starts.reasonTooLong())
        }
        let forwarded = results.forwardedResults
        for (name, value) in results.sorted(by: { $0.key < $1.key }) {
            guard ResultName.isValid(name), forwarded[name] != nil,
                JobParameter().advice(on: value) == nil
            else {
                let shown = name.truncated(to: 80).sanitized
                throw Problem.field("results", Problems.starts.markResultWrong(shown))
            }
        }
    }

    /// The reason text stored in the mark's run record.
    func reason(by author: String) -> String {
        "marked as \(state.rawValue) by \(author)" + (why.isEmpty ? "" : ": \(why.sanitized)")
    }
}

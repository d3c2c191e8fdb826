// What a person says of a step that they have done by hand.

package import Vocabulary

/// How a step is to count, and what it hands on.
package struct MarkOptions: Equatable, Sendable {
    private static let reasonBytes = 1_000

    package let state: RunState
    /// Another job of the run's chain; `nil`: the run's own.
    package var job: String?
    package var why = ""
    package var results: [String: String] = [:]
    /// Whether it is taken also after another instant has been in its serial chain.
    package var isForced = false

    package init(_ state: RunState) { self.state = state }

    /// Refuses a state that is no good end, and what a task could not set either.
    func check() throws(Problem) {
        guard state.wentWell else { throw .field("state", Refusals.starts.markStateWrong()) }
        guard why.utf8.count <= Self.reasonBytes else {
            throw .field("reason", Refusals.starts.answerTooLong())
        }
        let travelling = results.travelling
        for (name, value) in results.sorted(by: { $0.key < $1.key }) {
            guard ResultName.isValid(name), travelling[name] != nil,
                JobParameter().advice(on: value) == nil
            else {
                throw .field("results", Refusals.starts.markResultWrong(name.cut(to: 80).plain))
            }
        }
    }

    /// What the record of the mark says.
    func reason(by author: String) -> String {
        "marked as \(state.rawValue) by \(author)" + (why.isEmpty ? "" : ": \(why.plain)")
    }
}

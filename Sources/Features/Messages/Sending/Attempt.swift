// One try to send a message.

package import Vocabulary

/// How a try has ended.
package struct Attempt: Equatable, Sendable {
    package enum Outcome: String, CaseIterable, Sendable {
        /// The provider has taken it.
        case sent
        /// It has not, and may later.
        case later
        /// It will not.
        case refused
        /// The request may have arrived, and no answer did.
        case unknown
    }

    package let outcome: Outcome
    /// What the provider said, or why it said nothing.
    package let answer: String
    /// For how long the provider wants to be left alone.
    package var pause: Duration?
    package var providerID = ""
    /// The request without its secrets; only of a test.
    package var request = ""

    package init(_ outcome: Outcome, _ answer: String) {
        (self.outcome, self.answer) = (outcome, answer.cut(to: 400).oneLine)
    }

    package init(_ value: Value) {
        self.init(Outcome(rawValue: value.text("outcome")) ?? .unknown, value.text("answer"))
        (pause, providerID, request) = (
            value.duration("pause"), value.text("provider_id"), value.text("request")
        )
    }

    package var value: Value {
        .sparse([
            "outcome": .string(outcome.rawValue), "answer": .string(answer),
            "pause": .of(pause.map(DurationText.format)), "provider_id": .string(providerID),
            "request": .string(request),
        ])
    }
}

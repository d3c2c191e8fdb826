package import Fields
package import Vocabulary

/// The result of a delivery attempt.
package struct Attempt: Equatable, Sendable {
    package enum Outcome: String, CaseIterable, Sendable {
        /// The provider accepted the message.
        case sent
        /// The provider did not accept the message, but may on a retry.
        case later
        /// The provider rejected the message.
        case refused
        /// The request may have arrived, but no response was received.
        case unknown
    }

    package private(set) var outcome: Outcome
    /// The provider's response, or the reason there was none.
    package private(set) var response: String
    /// The delay that the provider requested before the next request.
    package var pause: Duration?
    /// Whether the sending node caused the failure, so that another node might succeed.
    package var isHostFailure = false
    /// Whether a node or its runner was too slow, which is not the channel's fault.
    package var isHeldUp = false
    /// Whether the provider reported that the address is permanently gone.
    package var isFinal = false
    package var providerID = ""
    /// The request with its secrets masked; set only for test messages.
    package var request = ""

    package init(_ outcome: Outcome, _ response: String) {
        self.outcome = outcome
        self.response = Self.abridged(response)
    }

    /// Returns an attempt that failed because of a fault on the sending node.
    package static func hostFailure(_ outcome: Outcome, _ response: String) -> Self {
        modified(Self(outcome, response)) { $0.isHostFailure = true }
    }

    package var heldUp: Self { modified(self) { $0.isHeldUp = true } }

    package func prefixing(_ remark: String) -> Self {
        modified(self) { $0.response = Self.abridged("\(remark): \(response)") }
    }

    private static func abridged(_ response: String) -> String {
        response.truncated(to: 400).oneLine
    }
}

extension Attempt: Document {
    package static let blank = Self(.unknown, "")

    /// The fields of an attempt as a runner reports it.
    package static let table = FieldTable<Self>([
        Field("outcome", \.outcome, .enumeration, help: "The outcome of the attempt.")
            .alwaysEncoded,
        Field("answer", \.response, responseFormat, help: "The provider's response."),
        Field("pause", \.pause, pauseFormat, help: "The retry delay that the provider asked for."),
        Field(
            "host_fault",
            \.isHostFailure,
            .flag,
            help: "Whether the sending node caused the failure, so another might succeed."
        ),
        Field("held_up", \.isHeldUp, .flag, help: "Whether the sending node was too slow."),
        Field("final", \.isFinal, .flag, help: "Whether a webhook answered 410 Gone."),
        Field("provider_id", \.providerID, .anyText, help: "The provider's id for the message."),
        Field("request", \.request, .anyText, help: "The request sent for a test message."),
    ])

    private static let responseFormat = Format.anyText.mapped(abridged, back: \.self)
    private static let pauseFormat = Format.duration(in: .zero ... .seconds(Int32.max))

    /// Decodes ``value``, using defaults for unreadable fields.
    package init(_ value: Value) { self.init(lenient: value) }

    package var value: Value { encoded }
}

// The recipients who have been notified of an incident, and those who are next.

package import Fields
package import Messages
package import Vocabulary

/// The delivery state of an incident's notification to one recipient.
package enum NoticeState: WireEnum {
    case message(Message.State)
    /// The notification is scheduled, but its message does not exist yet.
    case planned

    package static let allCases = Message.State.allCases.map(Self.message) + [.planned]

    package var word: String {
        switch self {
        case .message(let state): state.word
        case .planned: "planned"
        }
    }
}

extension AttentionView {
    /// The newest alert to one recipient, or a planned one.
    package struct Notice: PayloadStruct {
        package var channel = ""
        package var recipient = ""
        package var at = Instant.epoch
        package var state = OpenEnum(NoticeState.planned)
        package var message: String?

        package static let table = FieldTable<Self>([
            .always("channel", \.channel, "The channel used for the notification.", as: "ops"),
            .defaulted("to", \.recipient, "The recipient, if the channel requires one.", as: "ada"),
            .always("at", \.at, "When the message was or will be created."),
            .always(
                "state",
                \.state,
                """
                The delivery state. `refused` means that the last attempt was rejected, though \
                Rota may still retry; `planned` means that the message will be created later.
                """
            ),
            .optional(
                "message",
                \.message,
                "The id of the notification's message, once it exists.",
                as: "9c41e07a5b3d28f6e1a0"
            ),
        ])
    }
}

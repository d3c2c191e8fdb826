// Sending messages, and reading their log.

internal import API
internal import CommandTable
internal import Messages
internal import Vocabulary

/// Commands about single messages.
enum Sending {
    static func send(_ session: Session) async throws(Failure) -> ExitCode {
        let given = session.invocation
        let body = MessageRequest(
            channel: given.argument("CHANNEL") ?? "",
            to: given.texts("to"),
            title: given.text("title") ?? "",
            text: given.argument("TEXT") ?? ""
        )
        let sending = try await session.api.change(
            Endpoints.sendMessage(body: body),
            key: given.text("key") ?? session.world.clock.uniqueKey()
        )
        return try await attend(sending.answer.items, isWaiting: given.flag("wait"), session)
    }

    static func test(_ session: Session) async throws(Failure) -> ExitCode {
        let name = session.invocation.argument("NAME") ?? ""
        let body = ChannelTestRequest { $0.recipients = session.invocation.texts("to") }
        let sending = try await session.api.change(Endpoints.testChannel(name, body: body))
        return try await attend(sending.answer.items, isWaiting: true, session)
    }

    private static func attend(
        _ sent: [Written<MessageView>],
        isWaiting: Bool,
        _ session: Session
    ) async throws(Failure) -> ExitCode {
        var asking = PatientAsking(
            session,
            Deadline(session.invocation.duration("timeout") ?? .seconds(90), session.world.clock)
        )
        var messages = sent
        for index in messages.indices where isWaiting {
            let id = messages[index].id
            while !messages[index].isFinal {
                try await asking.pause(
                    .milliseconds(200),
                    while: "it is still to be sent: rota message show \(id)"
                )
                messages[index] = try await asking.get(Endpoints.message(id)) ?? messages[index]
            }
        }
        session.print(
            session.settings.format.text(ofAll: messages) { "message/\($0.id)" }
                ?? messages.map { text(of: $0.content, session) }.joined()
        )
        return !isWaiting || messages.allSatisfy { $0.state == .sent } ? .done : .failed
    }

    static func list(_ session: Session) async throws(Failure) -> ExitCode {
        let given = session.invocation
        var query = MessagesQuery()
        query.channel = given.text("channel")
        query.job = given.text("job")
        query.state = given.text("state").map(Word.init(text:))
        query.words = given.text("search") ?? ""
        let limit = given.number("limit") ?? 50
        session.print(
            try await session.api.list(Endpoints.messages(query: query), limit: limit),
            as: { "message/\($0.id)" },
            under: ["WHEN", "MESSAGE", "STATE", "CHANNEL", "TO", "BY", "TITLE"],
            orSay: "There are no such messages."
        ) { message in
            [
                session.times.absolute(message.created), message.id, message.state.text,
                message.channel, message.recipient, message.source, message.title,
            ]
        }
        return .done
    }

    static func show(_ session: Session) async throws(Failure) -> ExitCode {
        let id = session.invocation.argument("MESSAGE") ?? ""
        let message = try await session.api.get(Endpoints.message(id))
        session.print(
            session.settings.format.text(of: message.value, as: ["message/\(id)"])
                ?? text(of: message.content, session)
        )
        return .done
    }

    private static func text(of message: MessageView, _ session: Session) -> String {
        let way = [message.channel, message.recipient, message.source].filter { !$0.isEmpty }
        let heading = ["message/\(message.id) is \(message.state.text)"] + way
        var text = heading.joined(separator: " · ").lines(behind: "")
        text += message.document.title.lines(behind: "  ")
        text += message.document.text.lines(behind: "  ")
        for attempt in message.attempts {
            let time = session.times.absolute(attempt.began)
            text += "\(time) on \(attempt.node): \(attempt.outcome.text)".lines(behind: "")
            text += attempt.request.lines(behind: "> ") + attempt.answer.lines(behind: "< ")
        }
        if message.attempts.isEmpty { text += message.answer.lines(behind: "") }
        return text + (message.receipt?.status.lines(behind: "receipt: ") ?? "")
    }
}

extension String {
    /// Each line behind `mark`, fit for a terminal.
    func lines(behind mark: String) -> String {
        isEmpty
            ? ""
            : split(omittingEmptySubsequences: false, whereSeparator: \.isNewline).map {
                mark + String($0).plain + "\n"
            }.joined()
    }
}

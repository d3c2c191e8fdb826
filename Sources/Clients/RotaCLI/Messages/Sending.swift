// Sending messages, and reading their log.

internal import API
internal import CommandTable
internal import Vocabulary

/// Commands about single messages.
enum Sending {
    static func send(_ session: Session) async throws(Failure) -> ExitCode {
        let given = session.invocation
        let body: Value = [
            "channel": .of(given.argument("CHANNEL")), "text": .of(given.argument("TEXT")),
            "title": .of(given.text("title")), "to": .of(given.texts("to")),
        ]
        let (answer, _) = try await session.api.change(
            "POST",
            "/v1/messages",
            body: body,
            key: given.text("key") ?? session.world.clock.uniqueKey()
        )
        return try await attend(answer, isWaiting: given.flag("wait"), session)
    }

    static func test(_ session: Session) async throws(Failure) -> ExitCode {
        let name = session.invocation.argument("NAME") ?? ""
        let (answer, _) = try await session.api.change(
            "POST",
            "/v1/channels/\(name.percentEncoded):test",
            body: ["to": .of(session.invocation.texts("to"))]
        )
        return try await attend(answer, isWaiting: true, session)
    }

    private static func attend(
        _ answer: Value,
        isWaiting: Bool,
        _ session: Session
    ) async throws(Failure) -> ExitCode {
        var asking = PatientAsking(
            session,
            Deadline(session.invocation.duration("timeout") ?? .seconds(90), session.world.clock)
        )
        var messages = answer["items"]?.array ?? []
        for index in messages.indices where isWaiting {
            let id = messages[index].text("id")
            while ["waiting", "sending"].contains(messages[index].text("state")) {
                try await asking.pause(
                    .milliseconds(200),
                    while: "it is still to be sent: rota message show \(id)"
                )
                messages[index] = try await asking.get("/v1/messages/\(id)") ?? messages[index]
            }
        }
        session.print(
            session.settings.format.text(
                ofAll: messages,
                as: OutputFormat.titles("message", by: "id")
            ) ?? messages.map { text(of: $0, session) }.joined()
        )
        return !isWaiting || messages.allSatisfy { $0["state"] == "sent" } ? .done : .failed
    }

    static func list(_ session: Session) async throws(Failure) -> ExitCode {
        let given = session.invocation
        let query =
            ["channel", "job", "state"].compactMap { name in given.text(name).map { (name, $0) } }
            + [("q", given.text("search") ?? "")]
        session.print(
            try await session.api.list("/v1/messages", query, limit: given.number("limit") ?? 50),
            as: OutputFormat.titles("message", by: "id"),
            under: ["WHEN", "MESSAGE", "STATE", "CHANNEL", "TO", "BY", "TITLE"],
            orSay: "There are no such messages."
        ) {
            [session.times.absolute($0["created"]?.instant ?? .epoch)]
                + ["id", "state", "channel", "to", "source", "title"].map($0.text)
        }
        return .done
    }

    static func show(_ session: Session) async throws(Failure) -> ExitCode {
        let id = session.invocation.argument("MESSAGE") ?? ""
        let message = try await session.api.get("/v1/messages/\(id.percentEncoded)")
        session.print(
            session.settings.format.text(of: message, as: ["message/\(id)"])
                ?? text(of: message, session)
        )
        return .done
    }

    private static func text(of message: Value, _ session: Session) -> String {
        let way = ["channel", "to", "source"].map(message.text).filter { !$0.isEmpty }.joined(
            separator: " · "
        )
        var text = "message/\(message.text("id")) is \(message.text("state")) · \(way)".lines(
            behind: ""
        )
        text += ["title", "text"].map { message["document"]?.text($0).lines(behind: "  ") ?? "" }
            .joined()
        for attempt in message["attempts"]?.array ?? [] {
            text +=
                """
                \(session.times.absolute(attempt["at"]?.instant ?? .epoch)) on \
                \(attempt.text("node")): \(attempt.text("outcome"))
                """
                .lines(behind: "")
            text +=
                attempt.text("request").lines(behind: "> ")
                + attempt.text("answer").lines(behind: "< ")
        }
        if message["attempts"] == [] { text += message.text("answer").lines(behind: "") }
        return text + (message["receipt"]?.text("status").lines(behind: "receipt: ") ?? "")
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

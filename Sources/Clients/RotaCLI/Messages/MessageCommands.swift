// Commands that send notifications through channels, such as mail or chat, and show past ones.

internal import API
internal import CommandTable
internal import Manifests
internal import Messages
internal import Vocabulary

struct MessageCommands: CommandHandler {
    static let channel = Noun.object(.channel).argument("The channel to send through")
    static let messageText = Argument("TEXT", "The text of the message")
    static let title = Option.text("title", "TEXT", "The message's title")
    static let key = Option.text(
        "key",
        "TEXT",
        "An idempotency key; the message is sent only once per key"
    )
    static let wait = Option.flag("wait", "Wait until the message is sent; exit 1 if it is not")
    static let search = Option.text("search", "TEXT", "Only messages that contain this text")
    static let channelFilter = Noun.object(.channel).nameOption("Only this channel's messages")
    static let jobFilter = Noun.job.option("Only this job's messages")
    static let stateFilter = Option.state("Only messages in this state", among: Message.State.words)
    static let id = Noun.message.argument("The message's id")
    static let start = TimeOption.since("Only messages created since this time, such as 2h")

    let session: Session

    func send() async throws(Failure) -> ExitCode {
        let body = MessageRequest(
            channel: given.value(Self.channel),
            to: given.texts(RotaTable.recipients),
            title: given.text(Self.title) ?? "",
            text: given.value(Self.messageText)
        )
        let sending = try await api.change(
            Endpoints.sendMessage(body: body),
            key: given.text(Self.key) ?? session.system.clock.uniqueKey()
        )
        return try await report(sending.response.items, isWaiting: given.has(Self.wait))
    }

    func resend() async throws(Failure) -> ExitCode {
        let sending = try await api.changeOnce(Endpoints.resendMessage(given.value(Self.id)))
        return try await report(sending.response.items, isWaiting: given.has(Self.wait))
    }

    /// Runs `channel test`, which sends a test message and waits for the outcome.
    func test() async throws(Failure) -> ExitCode {
        let name = given.argument("NAME") ?? ""
        let body = ChannelTestRequest { $0.recipients = given.texts(RotaTable.recipients) }
        let sending = try await api.change(Endpoints.testChannel(name, body: body))
        return try await report(sending.response.items, isWaiting: true)
    }

    /// Prints the queued messages; `isWaiting` waits for delivery, and fails if one is not sent.
    private func report(
        _ queued: [Encoded<MessageView>],
        isWaiting: Bool
    ) async throws(Failure) -> ExitCode {
        var poller = RetryingPoller(session, session.deadline(default: .seconds(90)))
        var messages = queued
        for index in messages.indices where isWaiting {
            let id = messages[index].id
            while !messages[index].isFinal {
                try await poller.pause(
                    .milliseconds(200),
                    while: "the message is not sent yet: rota message show \(id)"
                )
                // The poller returns `nil` after a failure that is worth retrying.
                messages[index] = try await poller.get(Endpoints.message(id)) ?? messages[index]
            }
        }
        session.print(
            format.text(ofAll: messages) { "message/\($0.id)" }
                ?? messages.map { text(of: $0.content) }.joined()
        )
        let areAllSent = messages.allSatisfy { $0.state == .sent }
        return isWaiting && !areAllSent ? .failed : .done
    }

    func list() async throws(Failure) {
        var query = MessagesQuery()
        query.channel = given.text(Self.channelFilter)
        query.job = given.text(Self.jobFilter)
        query.state = given.text(Self.stateFilter).map(OpenEnum.init(text:))
        query.searchText = given.text(Self.search) ?? ""
        let since = try session.time(Self.start) ?? .epoch
        let table = { TextTable(columns, of: $0) }
        let messages = try await api.list(
            Endpoints.messages(query: query),
            limit: given.number(RotaTable.limit) ?? RotaTable.defaultLimit,
            keeping: session.filter(over: table),
            until: { $0.created < since }
        )
        // Messages outlive their channel and job, so check for a mistyped name only if none match.
        if messages.isEmpty {
            if let name = query.channel { _ = try await session.object(.channel, name) }
            if let name = query.job { _ = try await session.object(.job, name) }
        }
        let none = "There are no such messages."
        session.print(messages, as: { "message/\($0.id)" }, ifEmpty: none, table: table)
    }

    private var columns: [ListColumn<MessageView>] {
        [
            ListColumn(.fixed("WHEN")) { times.relative($0.created) },
            ListColumn(.fixed("MESSAGE")) { $0.id },
            ListColumn(.fixed("STATE").of(Message.State.words)) { $0.state.cell },
            ListColumn(.fixed("CHANNEL")) { $0.channel }, ListColumn(.fixed("TO")) { $0.recipient },
            ListColumn(.fixed("BY")) { $0.source }, ListColumn(.elastic("TITLE")) { $0.title },
        ]
    }

    func show() async throws(Failure) {
        let id = given.value(Self.id)
        let message = try await api.get(Endpoints.message(id))
        session.print(message.value, as: "message/\(id)") { text(of: message.content) }
    }

    private func text(of message: MessageView) -> String {
        let route = [message.channel, message.recipient, message.source].filter { !$0.isEmpty }
        let heading = ["message/\(message.id) is \(message.state.text)"] + route
        var text = heading.joined(separator: " · ").lines(prefixedBy: "")
        text += message.document.title.lines(prefixedBy: "  ")
        text += message.document.text.lines(prefixedBy: "  ")
        for attempt in message.attempts {
            let time = times.inFull(attempt.began)
            text += "\(time) on \(attempt.node): \(attempt.outcome.text)".lines(prefixedBy: "")
            text +=
                attempt.request.lines(prefixedBy: "> ") + attempt.response.lines(prefixedBy: "< ")
        }
        if message.attempts.isEmpty { text += message.response.lines(prefixedBy: "") }
        return text + (message.receipt?.status.lines(prefixedBy: "receipt: ") ?? "")
    }
}

extension String {
    /// Returns the string with each line prefixed by `prefix` and sanitized for a terminal.
    func lines(prefixedBy prefix: String) -> String {
        guard !isEmpty else { return "" }
        let lines = split(omittingEmptySubsequences: false, whereSeparator: \.isNewline)
        return lines.map { prefix + String($0).sanitized + "\n" }.joined()
    }
}

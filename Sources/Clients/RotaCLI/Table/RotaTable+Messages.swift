// The commands of messages and incidents.

internal import CommandTable

extension RotaTable {
    static let recipients = Option.repeated("to", "WHO", "An address, a number or a chat")
    static let language = Option.text("language", "CODE", "en or zh")
    static let timeout = Option.duration("timeout", "DURATION", "Wait no longer than this (90s)")

    static let messages: [Command] =
        [
            Command(
                "message send",
                "Write to people",
                arguments: [MessageCommands.channel, MessageCommands.messageText],
                options: [
                    MessageCommands.title, recipients, MessageCommands.key, MessageCommands.wait,
                    timeout,
                ],
                examples: [Example("rota message send ops 'The shop is open' --wait", "")]
            ),
            .list(
                "message",
                "List who was written to, the newest 50 unless told",
                options: [
                    MessageCommands.search, MessageCommands.channelFilter,
                    MessageCommands.jobFilter, MessageCommands.stateFilter,
                    MessageCommands.start.option,
                ],
                examples: [Example("rota message list --state refused", "")]
            ),
            Command(
                "message show",
                "Show a message with every try",
                arguments: [MessageCommands.id],
                examples: [Example("rota message show 3f9c0a7be1d24c5580aa", "")]
            ),
            Command(
                "message resend",
                "Send a message's text again, as a new message",
                arguments: [MessageCommands.id],
                options: [MessageCommands.wait, timeout],
                examples: [Example("rota message resend 3f9c0a7be1d24c5580aa --wait", "")]
            ),
            .list("incident", "List what is wrong now", options: [Incidents.start.option]),
            Command(
                "incident show",
                "Show an incident, and who was told",
                arguments: [Incidents.incident],
                examples: [Example("rota incident show etl/orders", "")]
            ),
            Command(
                "incident ack",
                "Stop an incident's reminders and its escalation",
                arguments: [Incidents.incident],
                options: Incidents.term.options + [Silences.reason],
                examples: [
                    Example("rota incident ack 3f9c0a7be1d24c", ""),
                    Example("rota incident ack etl/orders --until 09:00", "All that the job has."),
                ]
            ),
            .list("silence", "List silences and acknowledgements"),
            Command(
                "silence show",
                "Show one silence",
                arguments: [Silences.id],
                examples: [Example("rota silence show adfedd18d0", "")]
            ),
            Command(
                "silence add",
                "Tell nothing new of some jobs for a time",
                arguments: [Silences.subject],
                options: Silences.term.options + [Silences.reason],
                examples: [
                    Example("rota silence add 'etl/*' --for 2h", ""),
                    Example("rota silence add 'db/*' --from 22:00 --until 23:30", "Planned."),
                ]
            ),
            Command(
                "silence rm",
                "Delete a silence",
                arguments: [Silences.id],
                options: [confirmed],
                examples: [Example("rota silence rm adfedd18d0", "")]
            ),
            Command(
                "watchdog",
                "Ping an outside watcher for as long as jobs run",
                arguments: [Argument("URL", "The watcher's address for pings")],
                options: [.duration("every", "DURATION", "How often (1m)")],
                examples: [Example("rota watchdog https://watcher.example/ping/rota", "")]
            ),
        ]
}

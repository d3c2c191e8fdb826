// The commands of messages and incidents.

internal import CommandTable

extension RotaTable {
    static let recipients = Option.repeated(
        "to",
        "WHO",
        "A recipient: an address, a phone number or a chat"
    )
    static let language = Option.text("language", "CODE", "The language of messages: en or zh")
    static let timeout = Option.duration(
        "timeout",
        "How long to wait for the message to be sent (default: 90s)"
    )

    static let messages: [Verb] =
        [
            Command(
                "message send",
                "Send a message through a channel",
                arguments: [MessageCommands.channel, MessageCommands.messageText],
                options: [
                    MessageCommands.title, recipients, MessageCommands.key, MessageCommands.wait,
                    timeout,
                ],
                examples: [Example("rota message send ops 'The shop is open' --wait")]
            ).handled(by: MessageCommands.send),
            Command.list(
                "message",
                "List messages; the newest 50 by default",
                options: [
                    MessageCommands.search, MessageCommands.channelFilter,
                    MessageCommands.jobFilter, MessageCommands.stateFilter,
                    MessageCommands.start.option,
                ],
                examples: [Example("rota message list --state refused")]
            ).handled(by: MessageCommands.list),
            Command(
                "message show",
                "Show a message and its delivery attempts",
                arguments: [MessageCommands.id],
                examples: [Example("rota message show 3f9c0a7be1d24c5580aa")]
            ).handled(by: MessageCommands.show),
            Command(
                "message resend",
                "Send a message's text again, as a new message",
                arguments: [MessageCommands.id],
                options: [MessageCommands.wait, timeout],
                examples: [Example("rota message resend 3f9c0a7be1d24c5580aa --wait")]
            ).handled(by: MessageCommands.resend),
            Command.list("incident", "List open incidents", options: [Incidents.start.option])
                .handled(by: Incidents.list),
            Command(
                "incident show",
                "Show an incident, and who was notified",
                arguments: [Incidents.incident],
                examples: [Example("rota incident show etl/orders")]
            ).handled(by: Incidents.show),
            Command(
                "incident ack",
                "Stop an incident's reminders and its escalation",
                arguments: [Incidents.incident],
                options: Incidents.term.options + [Silences.reason],
                examples: [
                    "rota incident ack 3f9c0a7be1d24c": "",
                    "rota incident ack etl/orders --until 09:00":
                        "Acknowledge all of a job's incidents.",
                ]
            ).handled(by: Incidents.acknowledge),
            Command.list("silence", "List silences and acknowledgements").handled(
                by: Silences.list
            ),
            Command(
                "silence show",
                "Show one silence",
                arguments: [Silences.id],
                examples: [Example("rota silence show adfedd18d0")]
            ).handled(by: Silences.show),
            Command(
                "silence add",
                "Silence new alerts for jobs or nodes for a period",
                arguments: [Silences.subject],
                options: Silences.term.options + [Silences.reason],
                examples: [
                    "rota silence add 'etl/*' --for 2h": "",
                    "rota silence add 'db/*' --from 22:00 --until 23:30":
                        "Plan a silence that starts at 22:00.",
                ]
            ).handled(by: Silences.add),
            Command(
                "silence rm",
                "Delete a silence",
                arguments: [Silences.id],
                options: [confirmed],
                examples: [Example("rota silence rm adfedd18d0")]
            ).handled(by: Silences.remove),
            Command(
                "watchdog",
                "Ping an external monitor for as long as jobs can run",
                arguments: [Argument("URL", "The monitor's ping URL")],
                options: [.duration("every", "The interval between pings (default: 1m)")],
                examples: [Example("rota watchdog https://watcher.example/ping/rota")]
            ).handled(by: Channels.watchdog),
        ]
}

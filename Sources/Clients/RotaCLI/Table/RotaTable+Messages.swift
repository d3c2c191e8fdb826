// The commands of channels, messages and incidents.

internal import CommandTable
internal import Manifests

extension RotaTable {
    private static let recipients = Option.repeated("to", "WHO", "An address, a number or a chat")
    private static let language = Option.text("language", "CODE", "en or zh")
    private static let channelName = Argument("NAME", "The channel's name")

    static let messages: [Command] =
        [
            Command(
                "channel add",
                "Add a way to reach people",
                details: "Types: mail, sendmail, webhook, dingtalk, wecom, feishu, slack, teams, "
                    + "telegram, pagerduty, alertmanager, twilio-sms, twilio-call; by manifests "
                    + "aliyun-sms, aliyun-call and http. The first channel is offered a policy. "
                    + "Here --url is the channel's; masters are found by the context or ROTA_URL.",
                arguments: [channelName],
                options: [
                    .text("type", "TYPE", "What is at the other end"),
                    .text("url", "URL", "Where that is, or file:PATH on the nodes"),
                    .text("secret", "TEXT", "Its key or password, or file:PATH on the nodes"),
                    .text("user", "NAME", "Whose password that is"),
                    .text("from", "WHO", "The sender of mail, SMS and calls"), recipients, language,
                    confirmed,
                ],
                examples: [Example("rota channel add ops --type slack --url https://… --yes", "")]
            ),
            Command(
                "channel test",
                "Send a test, and show the request and the answer",
                arguments: [channelName],
                options: [
                    recipients, .duration("timeout", "TIME", "Wait no longer than this (90s)"),
                ],
                examples: [Example("rota channel test ops", "")]
            ),
            Command(
                "template preview",
                "Fill a template from a past run",
                arguments: [
                    Argument("NAME", "The template's name"),
                    Argument("RUN", "The run's id", from: .names(of: "run")),
                ],
                options: [language],
                examples: [Example("rota template preview alert 01JD8ZQ4V0000000000000000A", "")]
            ),
            Command(
                "policy simulate",
                "Count what the policies would have sent",
                options: [.duration("since", "TIME", "How far back (7d)")],
                examples: [Example("rota policy simulate --since 7d", "")]
            ),
            Command(
                "message send",
                "Write to people",
                arguments: [Argument("CHANNEL", "By which way"), Argument("TEXT", "What to say")],
                options: [
                    .text("title", "TEXT", "Its first line"), recipients,
                    .text("key", "TEXT", "Send it only once for this key"),
                    .flag("wait", "Wait until it is sent; exit 1 if it is not"),
                    .duration("timeout", "TIME", "Wait no longer than this (90s)"),
                ],
                examples: [Example("rota message send ops 'The shop is open' --wait", "")]
            ),
            Command(
                "message list",
                "List who was written to",
                options: [
                    .text("search", "TEXT", "Only those with this text"),
                    .text("channel", "NAME", "Only this channel's"),
                    .text("job", "JOB", "Only this job's"),
                    .text(
                        "state",
                        "STATE",
                        "waiting, sent, refused, expired, unknown or withdrawn"
                    ), .number("limit", "N", "At most so many (50)", in: 1...100_000),
                ],
                examples: [Example("rota message list --state refused", "")]
            ),
            Command(
                "message show",
                "Show a message with every try",
                arguments: [Argument("MESSAGE", "Its id")],
                examples: [Example("rota message show 3f9c0a7be1d24c5580aa", "")]
            ),
            Command(
                "incident list",
                "List what is wrong now",
                examples: [Example("rota incident list", "")]
            ),
            Command(
                "incident ack",
                "Stop an incident's reminders and its escalation",
                arguments: [Argument("INCIDENT", "Its id")],
                options: [
                    .duration("for", "TIME", "For how long (1d)"), .text("reason", "TEXT", "Why"),
                ],
                examples: [Example("rota incident ack 3f9c0a7be1d24c", "")]
            ),
            Command(
                "silence add",
                "Tell nothing new of some jobs for a time",
                arguments: [Argument("JOB", "A job or node; a last * stands for any rest")],
                options: [
                    .duration("for", "TIME", "For how long (1h)"), .text("reason", "TEXT", "Why"),
                ],
                examples: [Example("rota silence add 'etl/*' --for 2h", "")]
            ),
            Command(
                "watchdog",
                "Ping an outside watcher for as long as jobs run",
                arguments: [Argument("URL", "The watcher's address for pings")],
                options: [.duration("every", "TIME", "How often (1m)")],
                examples: [Example("rota watchdog https://watcher.example/ping/rota", "")]
            ),
        ]
        + (ManifestKind.allCases.filter(\.isMessageRule).map(\.rawValue) + ["silence"]).flatMap(
            listAndRemove
        )

    private static func listAndRemove(_ kind: String) -> [Command] {
        [
            Command(
                "\(kind) list",
                "List \(kind.plural)",
                examples: [Example("rota \(kind) list", "")]
            ),
            Command(
                "\(kind) rm",
                "Delete a \(kind)",
                arguments: [
                    Argument(
                        "NAME",
                        "As the list shows it",
                        from: ManifestKind(rawValue: kind) == nil ? .anything : .names(of: kind)
                    )
                ],
                options: [confirmed],
                examples: [Example("rota \(kind) rm ops", "")]
            ),
        ]
    }
}

extension String {
    /// Of a kind of object.
    package var plural: String { ManifestKind(rawValue: self)?.plural ?? self + "s" }
}

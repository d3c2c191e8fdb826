// The endpoints that send and list messages, and try templates and policies on past runs.

package import Fields
package import Messages
package import Vocabulary

extension Endpoints {
    package static let messages = GetEndpoint<Nothing, MessagesQuery, MessageListing>(
        "/v1/messages",
        "Lists messages, the newest first"
    )
    package static let sendMessage = Endpoint<Nothing, SendingQuery, MessageRequest, SendingView>(
        method: .post,
        "/v1/messages",
        "Sends a message; returns 202 if delivery is still pending",
        statuses: [200, 202]
    )
    package static let message = GetEndpoint<String, Nothing, MessageView>(
        "/v1/messages/{id}",
        "Shows a message and its delivery attempts"
    )
    package static let resendMessage = Endpoint<String, SendingQuery, Nothing, SendingView>(
        method: .post,
        "/v1/messages/{id}:resend",
        "Sends a message's text again, as a new message",
        statuses: [200, 202]
    )
    package static let receipt = Endpoint<ReceiptPath, Nothing, Nothing, EmptyView>(
        method: .post,
        "/v1/messages/{id}/receipts/{token}",
        "Accepts a delivery receipt from a provider",
        [.readsRawBody]
    )
    package static let testChannel = Endpoint<String, Nothing, ChannelTestRequest, SendingView>(
        method: .post,
        "/v1/channels/{name}:test",
        "Sends one test message through a channel, and shows the request and response",
        statuses: [200, 202]
    )
    package static let previewTemplate = GetEndpoint<String, TemplatePreviewQuery, FilledView>(
        "/v1/templates/{name}/preview",
        "Renders a template with a past run's values"
    )
    package static let simulatePolicies = GetEndpoint<Nothing, SimulationQuery, SimulationView>(
        "/v1/policies:simulate",
        "Counts the alerts that the policies would have sent for past runs"
    )
    package static let previewDraft = Endpoint<Nothing, Nothing, FillingRequest, FilledView>(
        method: .post,
        "/v1/templates:preview",
        "Renders an unsaved template"
    )
    package static let simulateDraft = Endpoint<
        Nothing, Nothing, SimulationRequest, SimulationView
    >(
        method: .post,
        "/v1/policies:simulate",
        "Counts the alerts that an unsaved policy would have sent in the last week"
    )
}

package typealias MessageListing = Listing<MessageView, Nothing>

package struct MessagesQuery: PayloadStruct {
    package var page = PageQuery()
    package var channel: String?
    package var job: String?
    package var run: RunID?
    package var state: OpenEnum<Message.State>?
    package var searchText = ""

    /// Whether `message` matches every filter other than `run`.
    package func matches(_ message: MessageView) -> Bool {
        guard channel.isNil(or: message.channel), job.isNil(or: message.job),
            state.isNil(or: message.state)
        else { return false }
        let searchText = searchText.lowercased()
        return searchText.isEmpty
            || message.value.allStrings.contains { $0.lowercased().contains(searchText) }
    }

    package static let table = FieldTable<Self>(
        .fields(of: \.page),
        [
            .optional("channel", \.channel, "Return only messages for this channel.", as: "ops"),
            .onlyJob(\.job),
            .optional("run", \.run, "Return only messages that this run sent or caused."),
            .optional("state", \.state, "Return only messages in this state."),
            .defaulted(
                "q",
                \.searchText,
                "Return only messages that contain this string.",
                as: "report"
            ),
        ]
    )
}

/// How long the response may wait for a message's delivery outcome.
package struct SendingQuery: PayloadStruct {
    package var wait = Duration.zero

    package static let table = FieldTable<Self>([
        .defaulted(
            "wait",
            \.wait,
            "How long to wait for the outcome, at most 1m; `1` and `true` mean 30s.",
            as: "1s",
            format: .parsed(
                .text(bytes: .max),
                advice: "a duration of at most 1m",
                parse: duration,
                text: DurationText.format
            )
        )
    ])

    private static func duration(_ text: String) -> Duration? {
        if let isWaiting = QueryBoolean.parse(text) { return isWaiting ? .seconds(30) : .zero }
        return DurationText.parse(text).flatMap { $0 <= .seconds(60) ? $0 : nil }
    }
}

/// The response to sending: all messages, plus the inlined fields of the first unsent one.
package struct SendingView: PayloadStruct {
    /// The first message that has not been sent, or the very first if all have been.
    package var first = MessageView()
    package var items: [Encoded<MessageView>] = []

    package init() {}

    package init(_ messages: [MessageView]) {
        first = messages.first { $0.state != .sent } ?? messages.first ?? first
        items = messages.map(Encoded.init)
    }

    package static let table = FieldTable<Self>(
        .fields(of: \.first),
        [.always("items", \.items, "One message for each recipient.")]
    )
}

package struct ChannelTestRequest: PayloadStruct {
    package var recipients: [String] = []

    package static let table = FieldTable<Self>([
        .defaulted(
            "to",
            \.recipients,
            "The recipients to use instead of the channel's defaults.",
            as: ["ada@example.com"],
            format: .names().templates()
        )
    ])
}

/// The path to which a provider posts the delivery receipt of one message.
package typealias ReceiptPath = PathPair<MessageView.Receipt>

extension ReceiptPath {
    package var message: String { segments[0] }
    /// The token that proves that Rota issued this address.
    package var token: String { segments[1] }
}

package struct TemplatePreviewQuery: PayloadStruct {
    package var run = RunID("")
    /// The language to render in; an unknown one falls back to the template's own.
    package var language: String?

    package static let table = FieldTable<Self>([
        .defaulted("run", \.run, "The id of the run whose values fill the template."),
        .optional("language", \.language, "The language, `en` or `zh`; `en` by default.", as: "zh"),
    ])
}

package struct FillingRequest: PayloadStruct {
    package var spec = SpecTree<TemplateSpec>()
    package var run: RunID?
    package var language: String?

    package static let table = FieldTable<Self>([
        .always("spec", \.spec, "The template.", as: ["title": "News of {{job}}"]),
        .optional(
            "run",
            \.run,
            "The run whose values fill the template; if omitted, example values are used."
        ),
        .optional("language", \.language, "The language, `en` or `zh`; `en` by default.", as: "zh"),
    ])
}

package struct FilledView: PayloadStruct {
    package var text = ""
    package var document = MessageDocumentView()

    package init() {}

    package init(_ document: MessageDocument) {
        text = document.plainText
        self.document = MessageDocumentView(document)
    }

    package static let table = FieldTable<Self>([
        .always(
            "text",
            \.text,
            "The message as a plain-text channel would send it.",
            as: "report has failed"
        ),
        .always("document", \.document, "The message in structured form."),
    ])
}

package struct SimulationQuery: PayloadStruct {
    /// How far back to simulate; `nil` means a week.
    package var age: Duration?

    package static let table = FieldTable<Self>([
        .optional(
            "since",
            \.age,
            "How far back to simulate; 7d by default.",
            as: "30d",
            format: .duration(in: .zero ... .seconds(90 * 86_400))
        )
    ])
}

package struct SimulationRequest: PayloadStruct {
    package var name: String?
    package var spec = SpecTree<PolicySpec>()

    package static let table = FieldTable<Self>([
        .optional(
            "name",
            \.name,
            "The name of the saved policy that the simulated one would replace.",
            as: "nightly"
        ),
        .always("spec", \.spec, "The policy."),
    ])
}

/// What the policies would have sent.
package struct SimulationView: PayloadStruct {
    /// The alerts and messages that one channel would have received.
    package struct Line: PayloadStruct {
        package var channel = ""
        package var alerts = 0
        package var messages = 0

        package static let table = FieldTable<Self>([
            .always("channel", \.channel, "The channel's name.", as: "ops"),
            .always("alerts", \.alerts, "The number of alerts.", as: 12),
            .always(
                "messages",
                \.messages,
                "The number of messages that the alerts were grouped into.",
                as: 4
            ),
        ])
    }

    package var runs = 0
    package var items: [Encoded<Line>] = []
    package var uncoveredJobs: [String] = []
    package var uncoveredCount = 0

    package init() {}

    package init(_ simulation: PolicySimulation) {
        runs = simulation.runCount
        items = simulation.counts.sorted { $0.key < $1.key }.map { channel, count in
            Encoded(Line(channel: channel, alerts: count.alerts, messages: count.messages))
        }
    }

    package static let table = FieldTable<Self>([
        .always("runs", \.runs, "The number of runs examined.", as: 840),
        .always("items", \.items, "The counts for each channel, sorted by name."),
        .always(
            "unheard",
            \.uncoveredJobs,
            "The first 20 jobs whose failures would notify no one.",
            as: ["report"]
        ),
        .always(
            "unheard_count",
            \.uncoveredCount,
            "The number of jobs whose failures would notify no one."
        ),
    ])
}

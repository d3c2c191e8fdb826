// A message in the message log, with every delivery attempt.

package import Fields
package import Messages
package import Vocabulary

extension Message.State: WireEnum {}
extension Attempt.Outcome: WireEnum {}

/// One message to one recipient.
package struct MessageView: PayloadStruct {
    package var id = ""
    package var tenant = ""
    package var channel = ""
    package var recipient = ""
    package var created = Instant.epoch
    package var source = ""
    package var job = ""
    package var run = ""
    package var alert: Alert?
    package var showsOutput = false
    package var isPrivate = false
    package var isTest = false
    package var state = OpenEnum(Message.State.waiting)
    package var due: Instant?
    package var tries = 0
    package var mayBeSent = false
    package var response = ""
    package var title = ""
    package var document = MessageDocumentView()
    package var rows = 0
    package var attempts: [Try] = []
    package var receipt: Receipt?

    package init() {}

    /// Creates a view without attempts or receipt; a table is reduced to its number of rows.
    package init(_ message: Message) {
        id = message.id
        tenant = message.tenant
        channel = message.address.channel
        recipient = message.address.recipient
        created = message.created
        source = message.source
        job = message.job
        run = message.run
        alert = message.alert.map(Alert.init)
        showsOutput = message.showsOutput
        isPrivate = message.isPrivate
        isTest = message.isTest
        state = OpenEnum(message.state)
        due = message.state == .waiting ? message.due : nil
        tries = message.tries
        mayBeSent = message.mayBeSent
        response = message.response
        if !message.isPrivate { document = MessageDocumentView(message.document) }
        title = document.title
        rows = document.cells.dropFirst().count  // The first row is the header.
        document.cells = []
    }

    /// Whether no further attempt will be made; true for a state that a later release added.
    package var isFinal: Bool { state.known?.isFinal ?? true }

    package static let table = FieldTable<Self>(
        [
            .always(
                "id",
                \.id,
                "The message's id; the same idempotency key gives the same id.",
                as: "9c41e07a5b3d28f6e1a0"
            ),
            .tenant(\.tenant),
            .always("channel", \.channel, "The channel that sends the message.", as: "ops"),
            .recipient(\.recipient),
            .always("created", \.created, "When the message was created."),
            .defaulted(
                "source",
                \.source,
                "The sender: `policy/NAME`, `job/NAME` or a user.",
                as: "ada"
            ),
            .defaulted(
                "job",
                \.job,
                "The job that sent the message or caused the alert.",
                as: "report"
            ),
            .defaulted(
                "run",
                \.run,
                "The run that sent the message or caused the alert.",
                as: RunID.wireExample
            ),
            .optional("alert", \.alert, "The incident that the message reports."),
            .defaulted("output", \.showsOutput, "Whether the tail of the run's log is included."),
            .defaulted("private", \.isPrivate, "Whether the text is omitted from the message log."),
            .defaulted("test", \.isTest, "Whether this is a test message for a channel."),
        ],
        [
            .always("state", \.state, "The delivery state."),
            .optional("due", \.due, "The time of the next attempt, if the message is waiting."),
            .always("tries", \.tries, "The number of delivery attempts."),
            .defaulted(
                "possibly_sent_before",
                \.mayBeSent,
                "Whether an earlier attempt may have been delivered."
            ),
            .defaulted("answer", \.response, "The response to the last attempt.", as: "HTTP 503"),
            .always("title", \.title, "The message's title.", as: "report has failed"),
            .always(
                "document",
                \.document,
                "The message's content, excluding any table of data that it contains."
            ),
            .always("rows", \.rows, "The number of rows in the message's table.", as: 0),
            .always("attempts", \.attempts, "All delivery attempts, oldest first."),
            .always("receipt", \.receipt, "The provider's delivery receipt."),
        ]
    )
}

extension MessageView {
    /// The incident that a message reports.
    package struct Alert: PayloadStruct {
        package var incident = ""
        package var kind = OpenEnum(Incident.Kind.failed)
        package var subject = ""
        package var isRecovery = false
        package var ending: OpenEnum<Incident.Ending>?

        package init() {}

        init(_ alert: Message.Alert) {
            incident = alert.incident
            kind = OpenEnum(alert.kind)
            subject = alert.subject
            isRecovery = alert.isRecovery
            ending = alert.ending.map { OpenEnum($0) }
        }

        package static let table = FieldTable<Self>([
            .always("incident", \.incident, "The incident's id.", as: IncidentView.exampleID),
            .always("kind", \.kind, "The kind of incident."),
            .always("subject", \.subject, "The affected job or member.", as: "report"),
            .always(
                "recovered",
                \.isRecovery,
                "Whether the message reports that the incident has ended."
            ),
            .optional("ending", \.ending, "How the incident ended, if it has."),
        ])
    }

    /// One delivery attempt; the message log stores it in this form.
    package struct Try: PayloadStruct {
        package var began = Instant.epoch
        package var node = NodeName("")
        package var outcome = OpenEnum(Attempt.Outcome.unknown)
        package var response = ""
        package var pause: Duration?
        package var providerID = ""
        package var request = ""

        package init() {}

        package init(_ attempt: Attempt, on node: NodeName, at time: Instant) {
            began = time
            self.node = node
            outcome = OpenEnum(attempt.outcome)
            response = attempt.response
            pause = attempt.pause
            providerID = attempt.providerID
            request = attempt.request
        }

        package static let table = FieldTable<Self>([
            .always("at", \.began, "When the attempt began."),
            .always("node", \.node, "The node that made the attempt."),
            .always("outcome", \.outcome, "The outcome of the attempt."),
            .defaulted(
                "answer",
                \.response,
                "The provider's response, or why there was none.",
                as: "ok"
            ),
            .optional(
                "pause",
                \.pause,
                "How long the provider asked Rota to wait before retrying."
            ),
            .defaulted("provider_id", \.providerID, "The provider's id of the message.", as: "SM7"),
            .defaulted(
                "request",
                \.request,
                "For a channel's test message: the request sent to the provider, without secrets.",
                as: "POST /"
            ),
        ])
    }

    /// A provider's delivery receipt; the message log stores it in this form.
    package struct Receipt: PayloadStruct {
        package var status = ""
        package var received = Instant.epoch

        package static let table = FieldTable<Self>([
            .always(
                "status",
                \.status,
                "The delivery status, as reported by the provider.",
                as: "delivered"
            ),
            .always("at", \.received, "When the receipt arrived."),
        ])
    }
}

/// A message's content in plain text, before a channel formats it.
package struct MessageDocumentView: PayloadStruct {
    /// A label with its text or its address.
    package struct Pair: PayloadStruct {
        package var name = ""
        package var text = ""

        package static let table = FieldTable<Self>([
            .always("name", \.name, "The label.", as: "node"),
            .always("value", \.text, "The text or URL.", as: "web1"),
        ])
    }

    package var title = ""
    package var text = ""
    package var fields: [Pair] = []
    package var code = ""
    package var links: [Pair] = []
    package var people: [String] = []
    package var cells: [[String]] = []
    package var attachment = ""

    package init() {}

    package init(_ document: MessageDocument) {
        title = document.title
        text = document.text
        fields = document.fields.map { Pair(name: $0.name, text: $0.value) }
        code = document.code
        links = document.links.map { Pair(name: $0.name, text: $0.value) }
        people = document.people
        cells = document.table
        attachment = document.attachment
    }

    package static let table = FieldTable<Self>([
        .defaulted("title", \.title, "The message's title.", as: "report has failed"),
        .defaulted("text", \.text, "The message's body.", as: "exit 1"),
        .defaulted("fields", \.fields, "Labelled values shown with the message."),
        .defaulted("code", \.code, "Preformatted text, shown verbatim.", as: "disk full"),
        .defaulted("links", \.links, "Links with their labels."),
        .defaulted("people", \.people, "The people to mention in a chat message.", as: ["ada"]),
        .defaulted(
            "table",
            \.cells,
            "The table's header, followed by its rows.",
            as: [["day"], ["Monday"]]
        ),
        .defaulted(
            "attach",
            \.attachment,
            "The file name under which the table is attached.",
            as: "days.csv"
        ),
    ])
}

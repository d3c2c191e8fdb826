// The fields of message tasks and approval tasks.

package import Fields
internal import Messages
package import Vocabulary

extension MessageTask: Document {
    package static let blank = Self(channel: "", template: [:])

    package static let table = FieldTable<Self>([
        Field(
            "channel",
            \.channel,
            .text(bytes: ObjectKey.nameBytes),
            help: "The channel that sends it.",
            example: "mail"
        ),
        Field(
            "template",
            \.template,
            .templateUse,
            help: "A template's name, or an inline template.",
            example: ["title": "{{job}} has run"]
        ),
        Field(
            "to",
            \.recipients,
            .names().templates(),
            help: "The recipients, as templates. By default, the channel's `to`.",
            example: "ada@example.com"
        ),
        Field(
            "attach",
            \.attachment,
            .text(bytes: 200).templates().expecting("a name that ends in .xlsx or .csv") {
                $0.hasSuffix(".xlsx") || $0.hasSuffix(".csv")
            },
            help: "The name of the file that the rows of `sql` are attached as: `.xlsx` or `.csv`.",
            example: "orders.xlsx"
        ),
        Field(
            "key",
            \.key,
            .text(bytes: 200).templates(),
            help: """
                A deduplication key template: a recipient gets one message per value, across all \
                runs.
                """,
            example: "{{instant}}"
        ),
        Field("private", \.isPrivate, .flag, help: "Whether the message log omits the text."),
    ])
    .requiring([\.channel, \.template])
    .checked { task, members in
        if let name = task.names.first(where: MessageTemplate.alertNames.contains) {
            members.report(\.template, Reasons.tasks.alertOnlyName(name))
        }
    }

    /// The task's format, which returns even an incomplete task, so that related job fields are
    /// checked.
    package static let format: Format<Self> = table.format.reading {
        table.read($0, at: $1)?.document
    }

    /// Whether the message requires the rows of an SQL statement.
    var needsRows: Bool { attachment != nil || names.contains { $0.hasPrefix(Self.rowPrefix) } }

    /// The variable names that the task's templates use.
    private var names: [String] { MessageTemplate.names(in: texts + template.allStrings.sorted()) }
}

extension ApprovalTask: Document {
    package static let blank = Self()

    package static let table = FieldTable<Self>([
        Field(
            "by",
            \.approvers,
            .strings(count: 100, bytes: Limits.tagBytes),
            help: """
                The users and tokens that may approve or refuse, and start downstream jobs \
                manually. By default, every operator.
                """,
            example: ["ada"]
        ),
        Field(
            "deadline",
            \.deadline,
            .duration(in: Limits.flowWait),
            help: "How long to wait for a decision."
        ),
        Field(
            "otherwise",
            \.otherwise,
            .enumeration,
            help: "The outcome if nobody decides before the deadline."
        ),
    ])
}

package import Fields
internal import Manifests
internal import Messages
package import Vocabulary

/// A message that a caller wants sent; its `title` and `text` are literal, not templates.
package struct MessageRequest: Equatable, Sendable {
    private var message = MessageTask.blank
    private var hasTemplate = false
    private var title = ""
    private var text = ""
    private var parameters: [String: String] = [:]

    package init() {}

    /// A message without a template.
    package init(channel: String, to recipients: [String], title: String, text: String) {
        message.channel = channel
        message.recipients = recipients
        self.title = title
        self.text = text
    }

    /// The request as the task that a job would run to send this message.
    ///
    /// Without a template, it gets one that inserts the title and text from ``values`` unchanged.
    package var task: MessageTask {
        var task = message
        if !hasTemplate {
            task.template = ["title": "{{parameters.title}}", "text": "{{parameters.text}}"]
        }
        return task
    }

    /// The values for the template of ``task``, by ``InputName``.
    package var values: [String: String] {
        let given = hasTemplate ? parameters : ["title": title, "text": text]
        return Dictionary(uniqueKeysWithValues: given.map { (InputName.parameter($0), $1) })
    }
}

extension MessageRequest: PayloadStruct {
    package static let wireExample: Value? = ["channel": "ops", "text": "The shop is open."]

    package static let table = FieldTable<Self>([
        Field(
            "channel",
            \.message.channel,
            .text(bytes: 127),
            help: "The channel that sends the message."
        ),
        Field("to", \.message.recipients, .names().templates(), help: "The recipients."),
        Field("title", \.title, .text(bytes: 500), help: "The message's title.")
            .read { !$0.has(\.message.template) },
        Field("text", \.text, .text(bytes: Limits.messageTextBytes), help: "The message's body.")
            .read { !$0.has(\.message.template) },
        Field(
            "template",
            \.message.template,
            .templateUse,
            help: "The template to use instead of title and text."
        )
        .then { $0.hasTemplate = $1.has(\.message.template) },
        Field(
            "parameters",
            \.parameters,
            .map(
                of: .looseText(bytes: Limits.messageParameterBytes),
                count: Limits.messageParameters
            ),
            help: "The values for the template."
        )
        .known(as: "params"),
        Field(
            "private",
            \.message.isPrivate,
            .flag,
            help: "Whether to omit the text from the message log."
        ),
    ])
    .checked { request, members in
        let needsText = !request.hasTemplate && !members.has(\.title)
        members.require(needsText ? [\.message.channel, \.text] : [\.message.channel])
        if request.hasTemplate, members.has(\.title) || members.has(\.text) {
            members.report(\.message.template, Reasons.requests.templateWithOwnText())
        }
    }
}

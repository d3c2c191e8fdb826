// Messages that jobs and callers ask for, as documents.

internal import Messages
package import Vocabulary

/// Reads and writes `message` and `mailto`.
package enum MessageTaskForm {
    /// What a caller may say.
    package static let requestFields = [
        "channel", "to", "title", "text", "template", "parameters", "private",
    ]

    static func read(_ fields: MappingReader) -> MessageTask? {
        guard
            let inner = fields.mapping(
                "message",
                known: ["channel", "template", "to", "attach", "key", "private"]
            )
        else { return nil }
        inner.demand(["channel", "template"])
        var task = common(inner)
        (task.attachment, task.key) = (
            inner.text("attach", limit: 200), inner.text("key", limit: 200)
        )
        task.query = fields["sql"].flatMap { SQLTaskForm.read($0, in: fields) }
        for name in ["attach", "key"] { inner.checkTexts(name, by: MessageTemplate.parse) }
        let names = (task.texts + task.template.allTexts.sorted()).flatMap {
            (try? MessageTemplate.parse($0))?.names ?? []
        }
        if let name = names.first(where: MessageTemplate.alertNames.contains) {
            inner.fault("template", "only alerts have {{\(name)}}; remove it")
        }
        if let name = task.attachment, !name.hasSuffix(".xlsx"), !name.hasSuffix(".csv") {
            inner.wrong("attach", .string(name), write: "a name that ends in .xlsx or .csv")
        }
        if fields["sql"] == nil,
            task.attachment != nil || names.contains(where: { $0.hasPrefix(MessageTask.rowPrefix) })
        {
            fields.fault("sql", "this is missing; write where the message's rows come from")
        }
        if task.query?.once == true {
            fields.fault("sql", "with once, a retry would have no rows to send; remove it")
        }
        return task
    }

    /// What a caller wants sent, and the values for its template; his `title` and `text` are no
    /// templates.
    package static func request(
        _ value: Value
    ) throws(Problem) -> (task: MessageTask, values: [String: String]) {
        try MappingReader.read(value, known: requestFields) { fields in
            fields.demand(
                ["channel"] + (fields["template"] == nil && fields["title"] == nil ? ["text"] : [])
            )
            var task = common(fields)
            var values =
                fields.textMap(
                    "parameters",
                    count: Limits.messageParameters,
                    limit: Limits.messageParameterBytes
                ) { _, _ in nil } ?? [:]
            if fields["template"] == nil {
                task.template = ["title": "{{parameters.title}}", "text": "{{parameters.text}}"]
                values = [
                    "title": fields.text("title", limit: 500) ?? "",
                    "text": fields.text("text", limit: Limits.messageTextBytes) ?? "",
                ]
            } else if fields["title"] ?? fields["text"] != nil {
                fields.fault("template", "write a template, or title and text")
            }
            return (
                task, Dictionary(uniqueKeysWithValues: values.map { (InputName.parameter($0), $1) })
            )
        }
    }

    private static func common(_ fields: MappingReader) -> MessageTask {
        TemplateDocument.checkUse(fields)
        fields.checkTexts("to", by: MessageTemplate.parse)
        var task = MessageTask(
            channel: fields.text("channel", limit: 127) ?? "",
            template: fields["template"] ?? [:]
        )
        (task.recipients, task.isPrivate) = (
            fields.oneOrMore("to"), fields.bool("private") ?? false
        )
        return task
    }

    static func value(of task: MessageTask) -> Value {
        Value.object([
            "channel": .string(task.channel), "template": task.template,
            "to": task.recipients.isEmpty ? .null : .of(task.recipients),
            "attach": .of(task.attachment), "key": .of(task.key),
            "private": task.isPrivate ? true : .null,
        ]).withoutNulls
    }

    static func mailTo(_ fields: MappingReader) -> [String] {
        let addresses = fields.oneOrMore("mailto")
        for flaw in addresses.compactMap(Channel.sendmail.flaw) { fields.fault("mailto", flaw) }
        return addresses
    }
}

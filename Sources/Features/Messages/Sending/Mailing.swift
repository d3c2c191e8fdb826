internal import Documents
package import Vocabulary

/// Turns a ``MessageTask`` and the rows of its SQL statement into messages.
///
/// Rows are grouped by the columns that the task references, and each group is one message's table.
/// So a task that references no column sends one table, and `to: "{{row.mail}}"` sends each
/// recipient their own rows.
package struct Mailing {
    /// The size limit for one document as JSON; etcd accepts only a few this large per commit.
    package static let byteLimit = 1 << 20
    /// The total size limits per run and per request, counting each recipient's copy.
    package static let runBytes = 16 << 20
    package static let requestBytes = 4 << 20
    /// The maximum number of entries in one `to` field.
    package static let recipientLimit = 50

    static let tooLong = ValidationError(
        detail: "a message is larger than \(SizeText.format(byteLimit)); send fewer rows, or a link"
    )

    private let task: MessageTask
    private let tenant: String
    private let template: MessageTemplate
    package let channel: Channel

    /// Looks up the channel and the template of `task`, and throws if `rules` lacks either.
    package init(
        _ task: MessageTask,
        in tenant: String,
        rules: MessageRules
    ) throws(ValidationError) {
        guard let channel = rules.channel(task.channel, in: tenant) else {
            throw .init(
                detail: "there is no channel \(task.channel.sanitized); see rota channel list"
            )
        }
        guard let template = rules.template(task.template, in: tenant, language: channel.language)
        else {
            let name = (task.template.string ?? "").sanitized
            throw .init(detail: "there is no template \(name); see rota template list")
        }
        guard task.attachment == nil || channel.type.medium == .mail else {
            throw .init(detail: "only mail channels support attachments; remove the attach field")
        }
        (self.task, self.tenant, self.channel, self.template) = (task, tenant, channel, template)
    }

    /// Builds the messages for `table`, which is a header followed by rows, or empty.
    ///
    /// The same `source` and `occasion` yield the same message ids; the task's `key` overrides
    /// `occasion`. If the total would exceed `limit` bytes, no message is created.
    package func messages(
        from source: String,
        on occasion: String,
        values: [String: String],
        table: [[String]],
        limit: Int = Mailing.runBytes,
        at now: Instant
    ) throws(ValidationError) -> [Message] {
        let header = (table.first ?? []).map { MessageTask.rowPrefix + $0 }
        let columnsInText = template.names.filter { $0.hasPrefix(MessageTask.rowPrefix) }
        let columns = try namedColumns(of: table.first ?? [])
        var groups = Dictionary(grouping: table.dropFirst()) { row in columns.map { row[$0] } }
        if columns.isEmpty, groups.isEmpty { groups[[]] = [] }  // One message, even without rows.
        var messages: [Message] = []
        let excess = "the messages exceed \(SizeText.format(limit)) in total"
        let tooLarge = ValidationError(detail: "\(excess); use fewer recipients, or send a link")
        var filler = TextFiller(budget: ByteBudget(limit), limitError: tooLarge)
        // Each group is handled and removed at its first row, so messages keep the rows' order.
        let groupKeys = table.dropFirst().map { row in columns.map { row[$0] } }
        for cells in columns.isEmpty ? [[]] : groupKeys {
            guard let rows = groups.removeValue(forKey: cells) else { continue }
            var values = values.merging(zip(columns.map { header[$0] }, cells)) { $1 }
            values["rows"] = "\(rows.count)"
            func fill(_ text: String) throws(ValidationError) -> String {
                try filler.fill(text, with: values)
            }
            var document = try template.document(values)
            document.attachment = try fill(task.attachment ?? "")
            let isPhone = [.sms, .call].contains(channel.type.medium)
            // A message that is filled in per row needs no table, except as an attachment.
            let isPersonal = !columnsInText.isEmpty || (!columns.isEmpty && isPhone)
            if !isPersonal || task.attachment != nil { document.table = table.prefix(1) + rows }
            let size = JSON.bytes(document.value).count
            guard size <= Self.byteLimit else { throw Self.tooLong }
            let key = if let own = task.key { [try fill(own)] } else { [occasion] + cells }
            let recipients = channel.recipients(try task.recipients.map(fill))
            // The key is not stored, but counts because it is hashed for each message's id.
            let keyBytes = key.reduce(0) { $0 + $1.utf8.count }
            try filler.spend((size + keyBytes) * recipients.count)
            for recipient in recipients {
                var message = Message(
                    key: [source] + key,
                    tenant: tenant,
                    to: MessageAddress(channel: task.channel, recipient: recipient),
                    document,
                    at: now
                )
                message.source = source
                message.job = values["job"] ?? ""
                message.run = values["run"] ?? ""
                message.isPrivate = task.isPrivate
                messages.append(message)
            }
            guard messages.count <= ChannelQueue.limit else {
                let excess = "this would send more than \(ChannelQueue.limit) messages"
                throw .init(detail: "\(excess); select fewer rows")
            }
        }
        return try Self.distinct(messages)
    }

    /// The indices in `header` of the columns that the task references.
    private func namedColumns(of header: [String]) throws(ValidationError) -> [Int] {
        let names = header.map { MessageTask.rowPrefix + $0 }
        let named = Set(template.names + MessageTemplate.names(in: task.texts))
            .filter { $0.hasPrefix(MessageTask.rowPrefix) }
        if let unknown = named.subtracting(names).min() {
            let list = header.joined(separator: ", ")
            throw .init(detail: "{{\(unknown)}} is not a column; the query returns: \(list)")
        }
        return names.indices.filter { named.contains(names[$0]) }
    }

    /// Removes exact duplicates, and throws if two messages with the same id differ in content.
    private static func distinct(_ messages: [Message]) throws(ValidationError) -> [Message] {
        var (kept, documents): ([Message], [String: MessageDocument]) = ([], [:])
        for message in messages {
            switch documents.updateValue(message.document, forKey: message.id) {
            case nil: kept.append(message)
            case message.document: break
            default:
                throw .init(
                    detail: """
                        two different messages for one recipient have the same key; add a column \
                        to key, as {{row.NAME}}, that tells them apart
                        """
                )
            }
        }
        return kept
    }
}

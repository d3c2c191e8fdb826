// References from one object's spec to other objects.

internal import Messages
package import Vocabulary

/// A reference from a spec to another object of the same tenant.
package struct Reference: Hashable, Sendable {
    package let kind: ManifestKind
    package let name: String
    /// The recipients, if this refers to a channel; empty to use the channel's own.
    package let recipients: [String]

    package init(_ kind: ManifestKind, _ name: String, to recipients: [String] = []) {
        self.kind = kind
        self.name = name
        self.recipients = recipients
    }

    package static func all(in body: [UInt8], of key: ObjectKey) -> [Self] {
        guard let kind = key.kind.manifestKind,
            let spec = ifValid({ try Value(stored: body) })?["spec"]
        else { return [] }
        return kind.references(in: spec)
    }

    /// The kind and name, as in `channel/ops`.
    package var title: String { "\(kind.rawValue)/\(name)" }

    package func key(in tenant: String) -> ObjectKey {
        ObjectKey(tenant: tenant, kind: kind.objectKind, name: name)
    }

    /// Returns the first error in the recipients, as addresses of the channel defined by `spec`.
    ///
    /// Recipients that contain a `{{…}}` placeholder are not checked.
    package func errorInRecipients(byChannel spec: Value) -> String? {
        guard let channel = Channel(spec) else { return nil }
        return channel.recipients(recipients).filter { !$0.contains("{{") }
            .compactMap(channel.validationError).first
    }
}

protocol ObjectSpec: NamedSpec {
    /// Every object that the spec refers to.
    var references: [Reference] { get }

    /// The fields of the stored `spec` whose values are among the object's ``EncryptedValues``.
    static func encryptedFields(in spec: Value) -> [String]
}

extension ObjectSpec {
    var references: [Reference] { [] }

    static func encryptedFields(in spec: Value) -> [String] { [] }
}

extension JobSpec: ObjectSpec {
    var references: [Reference] {
        var all = (rules.calendar?.names ?? []).map { Reference(.calendar, $0) }
        if let pool = flow.pool { all.append(Reference(.pool, pool)) }
        if let message = task.messageTask {
            all.append(Reference(.channel, message.channel, to: message.recipients))
            if let name = message.template.string { all.append(Reference(.template, name)) }
        }
        let secretNames = secrets.storedNames + (hook?.secretNames ?? [])
        all += secretNames.withoutDuplicates.map { Reference(.secret, $0) }
        return all + flow.after.keys.sorted().map { Reference(.job, $0) }
    }
}

extension PolicySpec: ObjectSpec {
    var references: [Reference] {
        var all = [Reference(.channel, channel, to: recipients)]
        all += escalations.map { Reference(.channel, $0.channel ?? channel, to: $0.recipients) }
        if let name = template?.string { all.append(Reference(.template, name)) }
        return all
    }
}

extension ChannelSpec: ObjectSpec {
    var references: [Reference] { secretReferences.storedNames.map { Reference(.secret, $0) } }

    static func encryptedFields(in spec: Value) -> [String] { Channel.encryptedFields(in: spec) }
}

extension CalendarSpec: ObjectSpec {}
extension PoolSpec: ObjectSpec {}
extension TemplateSpec: ObjectSpec {}

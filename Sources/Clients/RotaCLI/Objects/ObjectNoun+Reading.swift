// Implements `list` and `show` for any kind of object (an `ObjectNoun`), such as pools.

internal import API
internal import CommandTable
internal import Fields
internal import Manifests
internal import Vocabulary

extension ObjectNoun {
    /// The response fields that `show` prints separately or omits.
    private static let handledFields = Set(
        ObjectDocument.readOnlyFields + Manifest.Key.allCases.map(\.rawValue)
    )

    func list(_ session: Session) async throws(Failure) {
        let columns = [ListColumn(.elastic("NAME")) { Cell($0.head.name, .bold) }] + columns
        let isFiltered = session.invocation.has(RowFilter.option)
        let limit = isFiltered ? nil : session.invocation.number(RotaTable.limit)
        let all = try await session.api.objects(of: kind, limit: limit ?? .max)
        let none = emptyListMessage
        let objects = try session.list(all, value: \.value, as: \.head.title, ifEmpty: none) {
            TextTable(columns, of: $0)
        }
        for object in objects {
            warnOfMissingSecrets(in: object, session)
            await afterObject(object, session)
        }
        await afterList(all, session)
    }

    func show(_ session: Session) async throws(Failure) {
        let object = try await session.object(kind, session.invocation.value(name))
        var facts = FactSheet([word: object.head.name])
        let status = object.value[AnyObjectView.name(of: \.status)]?.object ?? [:]
        for (label, value) in status.sorted(by: { $0.key < $1.key }) {
            facts.add(label, session.times.formatIfTimestamp(value.inOneLine))
        }
        Self.print(object, beginningWith: facts, session)
        warnOfMissingSecrets(in: object, session)
        await afterObject(object, session)
    }

    /// Prints an object's details: the kind-specific `facts`, the common ones, and the spec.
    static func print(_ object: Object, beginningWith facts: FactSheet, _ session: Session) {
        let head = object.head
        let styler = session.settings.styler
        var facts = facts
        addCommonFacts(of: object, to: &facts, session)
        session.print(object.value, as: head.title) {
            let hasSpec = object.spec.object?.isEmpty == false
            let spec = styler.apply(.dim, "spec") + "\n" + indented(object.spec)
            return facts.text(styler: styler) + (hasSpec ? spec : "")
        }
    }

    /// Adds the facts common to all kinds, and any extra fields that the master returned.
    static func addCommonFacts(of object: Object, to facts: inout FactSheet, _ session: Session) {
        let head = object.head
        facts.add("set", head.applySet)
        let extraFields = (object.value.object ?? [:]).filter { !handledFields.contains($0.key) }
        for (label, value) in extraFields.sorted(by: { $0.key < $1.key }) {
            facts.add(label, value.inOneLine)
        }
        facts.add("version", "\(head.version), revision \(head.revision)")
        facts.add("edited", "\(session.times.absolute(head.updated)) by \(head.author)")
    }

    private var emptyListMessage: String {
        let addVerb = verbs.first { ["add", "set"].contains($0.command.path.last) }
        let advice = addVerb?.command.examples.first.map { "\n  Try: \($0.line)" } ?? ""
        return "There are no \(kind.plural) yet.\(advice)"
    }

    private func warnOfMissingSecrets(in object: Object, _ session: Session) {
        let missing = object.status?.missingSecrets ?? []
        let warnings = missing.map { missingSecretWarning(object.head.name, $0) }
        session.printWarnings(warnings, about: object.head.title)
    }

    private static func indented(_ spec: Value) -> String {
        Wire.yaml(spec).split(separator: "\n", omittingEmptySubsequences: false).dropLast()
            .map { $0.isEmpty ? "\n" : "  \(String($0).sanitized)\n" }.joined()
    }
}

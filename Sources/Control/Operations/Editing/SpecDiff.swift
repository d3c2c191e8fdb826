internal import Documents
internal import Manifests
internal import Vocabulary

/// Says in words what an edit changes in a spec, field by field.
enum SpecDiff {
    /// The only line shown for a change to an encrypted value.
    static let encryptedValueChanged = "an encrypted value changed"
    /// The longest list shown in full; longer ones show only their added and removed entries.
    private static let listedEntries = 8

    /// Lines such as `schedule: "*/15 * * * *" → "*/5 * * * *"`, in the fields' order,
    /// followed by the changed lines of the script and the attached files.
    ///
    /// No line has the UUID of a ping: they go into the audit log, histories and the logs of CI.
    static func lines(from old: Value, to new: Value) -> [String] {
        lines(from: old, to: new, texts: TextDiff(includesFields: false))
    }

    /// Like ``lines(from:to:)``, but with only the first changed lines of a multi-line field.
    ///
    /// Plans and the audit log must not use this, since it may leave out a part of a command.
    static func summary(from old: Value, to new: Value) -> [String] {
        lines(from: old, to: new, texts: TextDiff(includesFields: true))
    }

    private static func lines(from old: Value, to new: Value, texts: TextDiff) -> [String] {
        let shown = { TextDiff.withoutAttachments(of: PingUUID.hidden(inSpec: $0)) }
        var texts = texts
        var lines = compare(shown(old), shown(new), path: "", &texts)
        if let former = PingUUID.text(in: old), let next = PingUUID.text(in: new), former != next {
            lines.append("ping.uuid: another one")
        }
        texts.addAttachments(from: old, to: new)
        return lines.sorted() + texts.lines
    }

    /// Returns a line for each changed field, except for those that it adds to `texts`.
    private static func compare(
        _ old: Value?,
        _ new: Value?,
        path: String,
        _ texts: inout TextDiff
    ) -> [String] {
        if old == new { return [] }
        let hasText = texts.includesFields && (hasMultilineText(old) || hasMultilineText(new))
        guard hasText || (old?.object != nil && new?.object != nil) else {
            if let entries = entries(old ?? [], new ?? []) { return ["\(path): \(entries)"] }
            return ["\(path): \(text(old)) → \(text(new))"]
        }
        // Both values are strings or absent, so the field is compared line by line.
        if [old, new].allSatisfy({ $0.map { $0.string != nil } ?? true }) {
            texts.addField(from: old?.string, to: new?.string, at: path)
            return []
        }
        guard let left = members(of: old, at: path), let right = members(of: new, at: path) else {
            // The field has changed its type, so one value is removed and the other is added.
            return compare(old, .none, path: path, &texts) + compare(.none, new, path: path, &texts)
        }
        return Set(left.keys).union(right.keys).sorted().flatMap { key in
            compare(left[key], right[key], path: path.isEmpty ? key : "\(path).\(key)", &texts)
        }
    }

    private static func hasMultilineText(_ value: Value?) -> Bool {
        if let text = value?.string { return text.utf8.dropLast().contains(UInt8(ascii: "\n")) }
        if let items = value?.array { return items.contains { hasMultilineText($0) } }
        return value?.object?.values.contains { hasMultilineText($0) } ?? false
    }

    /// The fields of an object or the entries of a list; `nil` for any other value that is set.
    private static func members(of value: Value?, at path: String) -> [String: Value]? {
        guard let value else { return [:] }
        // A shell task without other settings is written as its command alone.
        if path == TaskKind.shell.rawValue, value.string != nil { return ["command": value] }
        guard let items = value.array else { return value.object }
        return Dictionary(uniqueKeysWithValues: items.indices.map { ("\($0)", items[$0]) })
    }

    /// The additions to and removals from a long list of strings: `+ 2026-02-14  - 2026-02-13`.
    private static func entries(_ old: Value, _ new: Value) -> String? {
        guard let left = old.array?.compactMap(\.string),
            let right = new.array?.compactMap(\.string),
            max(left.count, right.count) > listedEntries, left.count == old.array?.count,
            right.count == new.array?.count
        else { return nil }
        let (before, after) = (Set(left), Set(right))
        let added = right.filter { !before.contains($0) }
        let removed = left.filter { !after.contains($0) }
        let parts = [("+", added), ("-", removed)].filter { !$1.isEmpty }
        guard !parts.isEmpty else { return "another order" }
        return parts.map { sign, texts in
            let more = texts.count - min(texts.count, listedEntries)
            return "\(sign) \(texts.prefix(listedEntries).joined(separator: ", "))"
                + (more > 0 ? " and \(more) more" : "")
        }.joined(separator: "  ")
    }

    private static func text(_ value: Value?) -> String {
        guard let value else { return "(default)" }
        return String(decoding: JSON.bytes(value), as: UTF8.self)
    }
}

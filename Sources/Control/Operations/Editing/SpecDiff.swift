// What an edit changes, field by field, in words.

internal import Documents
internal import Manifests
internal import Vocabulary

/// Compares two specs as documents.
enum SpecDiff {
    /// The only line shown for a change to an encrypted value.
    static let encryptedValueChanged = "an encrypted value changed"
    /// The longest list shown in full; longer ones show only their added and removed entries.
    private static let listedEntries = 8

    /// Lines such as `schedule: "*/15 * * * *" → "*/5 * * * *"`, in the fields' order.
    ///
    /// No line has the UUID of a ping: they go into the audit log, histories and the logs of CI.
    static func lines(from old: Value, to new: Value) -> [String] {
        let shown = { AttachedDiff.withoutAttachments(of: PingUUID.hidden(inSpec: $0)) }
        var lines = compare(shown(old), shown(new), path: "")
        if let former = PingUUID.text(in: old), let next = PingUUID.text(in: new), former != next {
            lines.append("ping.uuid: another one")
        }
        return lines.sorted() + AttachedDiff(from: old, to: new).lines
    }

    private static func compare(_ old: Value?, _ new: Value?, path: String) -> [String] {
        if old == new { return [] }
        if case .object(let left)? = old, case .object(let right)? = new {
            return Set(left.keys).union(right.keys).flatMap { key in
                compare(left[key], right[key], path: path.isEmpty ? key : "\(path).\(key)")
            }
        }
        if let entries = entries(old ?? [], new ?? []) { return ["\(path): \(entries)"] }
        return ["\(path): \(text(old)) → \(text(new))"]
    }

    /// The additions to and removals from a long list of strings: `+ 2026-02-14  - 2026-02-13`.
    private static func entries(_ old: Value, _ new: Value) -> String? {
        guard let left = old.array?.compactMap(\.string),
            let right = new.array?.compactMap(\.string),
            max(left.count, right.count) > listedEntries, left.count == old.array?.count,
            right.count == new.array?.count
        else { return nil }
        let known = (Set(left), Set(right))
        let parts = [
            ("+", right.filter { !known.0.contains($0) }),
            ("-", left.filter { !known.1.contains($0) }),
        ].filter { !$1.isEmpty }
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

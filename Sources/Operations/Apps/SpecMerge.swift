// What code says of a job, and what people have changed since.

internal import Vocabulary

/// A three-way merge, field by field, in which people's changes win.
struct SpecMerge: Equatable {
    private(set) var spec: Value = [:]
    /// The fields in which the job differs from the code because somebody has changed them.
    private(set) var kept: [String] = []

    /// `former` is what code said last; all three are specs as the list writes them.
    init(former: Value, next: Value, present: Value) {
        spec = merge(former, next, present, prefix: "")
    }

    private mutating func merge(
        _ former: Value?,
        _ next: Value?,
        _ present: Value?,
        prefix: String
    ) -> Value {
        var merged = present?.object ?? [:]
        for name in Set([next, present].flatMap { ($0?.object ?? [:]).keys }).sorted() {
            if prefix.isEmpty, name == "worker" {
                merged[name] = merge(former?[name], next?[name], present?[name], prefix: "worker.")
            } else if present?[name] == former?[name] {
                merged[name] = next?[name]
            } else if present?[name] != next?[name] {
                kept.append(prefix + name)
            }
        }
        return .object(merged)
    }
}

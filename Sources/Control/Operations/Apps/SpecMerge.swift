internal import Vocabulary

/// Merges a job's spec in an app's code with users' changes, field by field; those changes win.
struct SpecMerge: Equatable {
    private(set) var spec: Value = [:]
    /// The fields in which the job differs from the code because a user has changed them.
    private(set) var kept: [String] = []

    /// Applies the code's changes from `former` to `next` to the job's `present` spec.
    ///
    /// All three are in stored form. `granted` names jobs outside the app that a user added to
    /// `after`; adding them does not stop the code from changing the rest of that field.
    init(former: Value, next: Value, present: Value, granted: Set<String> = []) {
        func own(_ spec: Value) -> [String: Value] {
            Self.outcomes(in: spec["after"]).filter { !granted.contains($0.key) }
        }
        var former = former
        // If users have only added granted jobs, treat `after` as unchanged by them.
        if let after = present["after"], !granted.isEmpty, own(former) == own(present) {
            former = former.with(["after": after])
        }
        spec = merge(former, next, present, prefix: "")
    }

    /// Restores what code may not remove: the `after` jobs and the pool from outside the app.
    ///
    /// `jobs` has the outcomes required of them, and `priority` is the job's priority in `pool`.
    mutating func keepGranted(after jobs: [String: RequiredOutcome], pool: String?, priority: Int) {
        var granted: [String: Value] = [:]
        var after = Self.outcomes(in: spec["after"])
        for (name, end) in jobs where after[name] == nil {
            after[name] = .string(end.rawValue)
            granted["after"] = .object(after)
        }
        if let pool {
            let isMoved = spec["pool"]?.string != pool
            if isMoved { granted["pool"] = .string(pool) }
            let merged = spec["priority"]?.integer
            let differs = (merged ?? 0) != Int64(priority)
            if differs, isMoved || merged == nil { granted["priority"] = .of(priority) }
        }
        spec = spec.with(granted)
        kept = Set(kept).union(granted.keys).sorted()
    }

    /// Parses any stored form of `after` into the required outcome for each job name.
    static func outcomes(in after: Value?) -> [String: Value] {
        guard let after else { return [:] }
        if let outcomes = after.object { return outcomes }
        let succeeded = Value.string(RequiredOutcome.succeeded.rawValue)
        let names = (after.array ?? [after]).compactMap(\.string)
        return Dictionary(names.map { ($0, succeeded) }) { first, _ in first }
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
                merged[name] = next?[name]  // No user has changed it, so the code decides.
            } else if present?[name] != next?[name] {
                kept.append(prefix + name)
            }
        }
        return .object(merged)
    }
}

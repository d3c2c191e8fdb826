// Another scheduler's job, translated to a Rota job.

package import Vocabulary

/// A translated job, with the outcome of every non-empty source field.
package struct ImportedJob: Equatable, Sendable {
    package enum FieldOutcome: Equatable, Sendable {
        /// The field was translated into this manifest field.
        case imported(String)
        /// The field was dropped for this reason, without changing the job's behavior.
        case ignored(String)
        /// The job behaves differently from the original, as described.
        case changed(Difference, String)
        /// The job cannot be imported, for this reason.
        case refused(String)
    }

    /// The job's name in the original scheduler.
    package let title: String
    package var name: String
    package var spec: Value = [:]
    /// Whether the job is disabled in the original scheduler.
    package var isPaused = false
    /// Whether the existing job with this name is paused.
    ///
    /// It is `nil` if there is no such job, or if that job is neither paused nor from an earlier
    /// import from the same scheduler.
    package internal(set) var isExistingPaused: Bool?
    /// The accepted differences, which do not cause the job to be paused.
    package var accepted: Set<Difference> = []
    /// The outcome for each source field, by a path such as `spec.jobTemplate.spec.backoffLimit`.
    ///
    /// An outcome also covers the fields nested below its path.
    package var fields: [String: FieldOutcome] = [:]
    /// The fields removed from the spec because they would have no effect, whatever their value.
    var dropped: Set<String> = []

    /// The reason and field that prevent the import, or `nil` if the job can be imported.
    package var refusal: String? {
        sentence { if case .refused(let why) = $0 { why } else { nil } }
    }

    /// The refusal, or else any unaccepted difference, for API calls where no user can accept one.
    package var apiRefusal: String? {
        refusal
            ?? sentence { outcome in
                guard case .changed(let kind, let how) = outcome, !accepted.contains(kind) else {
                    return nil
                }
                return "Rota cannot do this: \(how)"
            }
    }

    /// The kind of difference for each changed field.
    package var differences: [Difference] {
        fields.values.compactMap { if case .changed(let kind, _) = $0 { kind } else { nil } }
    }

    /// The distinct unaccepted differences, which cause the job to be imported paused.
    package var unaccepted: [Difference] {
        Difference.allCases.filter(Set(differences).subtracting(accepted).contains)
    }

    /// The sorted paths of the settings not applied as written; runtime state is not a setting.
    package var ignoredFields: [String] {
        fields.filter { _, outcome in
            if case .imported = outcome { false } else { outcome != .ignored(Translation.state) }
        }.keys.sorted()
    }

    /// The upstream job that starts this one, if any.
    package var parent: String? { spec["after"].flatMap { $0.string ?? $0.object?.keys.first } }

    /// The job's manifest for `rota apply`.
    package var manifest: Value {
        let manifest: Value = ["kind": "job", "name": .string(name), "spec": spec]
        return pauseReason.map { manifest.with(["pause": ["reason": .string($0)]]) } ?? manifest
    }

    /// The reason why the job is imported paused, or `nil` if it is not.
    package var pauseReason: String? {
        let kinds = unaccepted.map(\.rawValue).joined(separator: ", ")
        let change = "imported with changes (\(kinds)); read the import's --plan, then resume it"
        // Users disable the original after migrating, which must not pause the job on a reimport.
        let isOff = isPaused && isExistingPaused == nil
        let reasons = [isOff ? "disabled" : nil, kinds.isEmpty ? nil : change].compactMap(\.self)
        return reasons.isEmpty ? nil : reasons.joined(separator: ", and ")
    }

    /// The machine-readable import report for the job.
    package var report: Value {
        let changes = fields.sorted { $0.key < $1.key }.compactMap { path, outcome -> Value? in
            guard case .changed(let kind, let how) = outcome else { return nil }
            return ["field": .string(path), "kind": .string(kind.rawValue), "detail": .string(how)]
        }
        return [
            "title": .string(title), "name": .string(name), "refusal": .of(refusal),
            "changes": .array(changes),
            "paused": .bool(isExistingPaused == true || pauseReason != nil),
        ]
    }

    private func sentence(of text: (FieldOutcome) -> String?) -> String? {
        let parts = fields.compactMap { path, outcome in text(outcome).map { "\(path): \($0)" } }
        return parts.isEmpty ? nil : parts.sorted().joined(separator: "; ")
    }
}

extension [ImportedJob] {
    /// The job indexes with parents before children, omitting jobs whose ancestors form a cycle.
    package var parentsFirst: [Int] {
        let names = Set(map(\.name))
        var children = Dictionary(grouping: indices) { index in
            self[index].parent.flatMap { names.contains($0) ? $0 : nil }
        }
        // Breadth-first from the `nil` group, the jobs that have no parent in this list.
        var order = children.removeValue(forKey: nil) ?? []
        var next = 0
        while next < order.count {
            order += children.removeValue(forKey: self[order[next]].name) ?? []
            next += 1
        }
        return order
    }
}

// Says which jobs a saved policy selects, and whether it will have the effect that was meant.

internal import API
internal import Documents
internal import Fields
internal import LockLease
internal import Manifests
internal import Messages
internal import Vocabulary

extension ManifestService {
    /// Adds the selected jobs and the warnings to each of `steps` that saves a policy.
    ///
    /// - Complexity: O(jobs of the tenant) for each such policy that is not for all jobs.
    func describePolicies(in steps: inout [ManifestStep], tenant: String) async throws {
        let saved = steps.indices.compactMap { index in
            steps[index].edit.flatMap(PolicySpec.init).map { (index: index, spec: $0) }
        }.filter(\.spec.selectsJobs)
        guard !saved.isEmpty else { return }
        let edits = steps.compactMap(\.edit)
        let all = try await policies(in: tenant, after: edits)
        let selectors = all.map(\.spec.selector)
        let jobs = try await editor.candidates(for: selectors, in: tenant, after: edits)
        for (index, policy) in saved {
            let selection = SelectionView(of: policy.selector, among: jobs)
            steps[index].selection = selection
            let idle = policy.selector.idleTerms(among: jobs).map(\.description.forDisplay)
            if selection.count == 0 || !idle.isEmpty {
                steps[index].warnings.append(Reasons.warnings.selectsNothing(idle))
            }
            let own = jobs.filter(policy.selector.matches)
            for (name, other) in all {
                // Warn if `other` alerts the same people sooner; these job edits would prevent it.
                let edits = policy.calmUndone(by: other)
                guard !edits.isEmpty, let job = own.first(where: other.selector.matches) else {
                    continue
                }
                let command = (policy.selector.words ?? selection.names).map(\.shellQuoted) + edits
                steps[index].warnings.append(Reasons.warnings.policyUndone(name, job.name, command))
                break
            }
        }
    }

    /// The policies of `tenant` as they will be after `edits`.
    private func policies(
        in tenant: String,
        after edits: [ObjectEdit]
    ) async throws -> [(name: String, spec: PolicySpec)] {
        var found: [String: PolicySpec] = [:]
        try await editor.replica.forEach(.policy, in: tenant) { record in
            found[record.key.name] = PolicySpec(lenient: ObjectDocument.spec(of: record) ?? .null)
        }
        for edit in edits where edit.key.kind == .policy { found[edit.key.name] = PolicySpec(edit) }
        return found.sorted { $0.key < $1.key }.map { ($0, $1) }
    }
}

extension PolicySpec {
    /// The policy that `edit` saves, if it saves one.
    fileprivate init?(_ edit: ObjectEdit) {
        guard edit.key.kind == .policy, let body = edit.body else { return nil }
        self.init(lenient: JSON.parseIfValid(body)?[.spec] ?? .null)
    }
}

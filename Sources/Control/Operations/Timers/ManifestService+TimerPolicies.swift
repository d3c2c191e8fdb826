// Warns of alert policies with settings that never fire for runs started by timers.

internal import Fields
internal import LockLease
internal import Manifests
internal import Messages
internal import Vocabulary

extension ManifestService {
    /// Adds a warning to each policy saved by `steps` that relies on events timers do not report.
    ///
    /// `steps` are the planned edits, and must begin with one for each of `manifests`, in order.
    ///
    /// - Complexity: O(jobs of the tenant) for each such policy.
    func warnOfTimers(
        in steps: inout [ManifestStep],
        of manifests: [Value],
        tenant: String
    ) async throws {
        for (index, manifest) in zip(steps.indices, manifests)
        where steps[index].edit?.key.kind == .policy {
            let policy = PolicySpec(lenient: manifest["spec"] ?? .null)
            let settings = policy.settingsWithoutTimers.joined(separator: ", ")
            guard !settings.isEmpty else { continue }
            let edits = steps.compactMap(\.edit).filter { $0.key.kind == .job }
            let edited = Set(edits.map(\.key.name))
            let attached = edits.first { edit in
                edit.job.map { policy.coversTimers(of: edit.key.name, $0.spec) } == true
            }
            let stored = try await editor.firstJobs(in: tenant) {
                !edited.contains($0) && policy.coversTimers(of: $0, $1)
            }
            guard let job = attached?.key ?? stored.jobs.first?.record.key else { continue }
            steps[index].warnings.append(Reasons.warnings.policyMissesTimers(settings, job.name))
        }
    }
}

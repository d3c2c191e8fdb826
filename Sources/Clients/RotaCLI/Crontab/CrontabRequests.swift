internal import API
internal import Crontab
internal import Manifests
internal import Vocabulary

/// The API requests that validate, add and prune the jobs of a crontab import, in batches.
struct CrontabRequests: CommandHandler {
    /// The limits for one request; masters accept 10,000 manifests and a few MiB.
    private static let batchCount = 1_000
    private static let batchBytes = 2 << 20

    let session: Session

    /// Validates all jobs in a dry run, marks the rejected ones in `plan`, and returns how the
    /// existing jobs would change.
    func dryRun(_ plan: inout CrontabPlan) async throws(Failure) -> [AppliedView.Result] {
        let query = ApplyQuery { $0.dryRun.isDryRun = true }
        while !plan.jobs.isEmpty {
            var changed: [AppliedView.Result] = []
            var reasons: [Int: String] = [:]
            for batch in batches(of: plan.manifests) {
                do throws(Failure) {
                    let request = Endpoints.apply(query: query, body: ApplyRequest(Array(batch)))
                    let response = try await api.change(request).response
                    changed += response.results.filter { $0.action == .update }
                } catch {
                    let found = errors(of: error, in: batch)
                    // Errors such as failed authentication do not belong to any line.
                    guard !found.isEmpty else { throw error }
                    reasons.merge(found) { first, _ in first }
                }
            }
            if reasons.isEmpty { return changed }
            plan.refuse(reasons)  // The remaining jobs are then validated again.
        }
        return []
    }

    /// Returns the first validation error of each manifest, keyed by its index in the plan.
    private func errors(of failure: Failure, in batch: ArraySlice<Value>) -> [Int: String] {
        var found: [Int: String] = [:]
        for fieldError in failure.errors {
            let steps = fieldError.path.split(separator: "/", maxSplits: 2)
            guard steps.count >= 2, steps[0] == "items", let index = Int(steps[1]),
                (0..<batch.count).contains(index)
            else { continue }
            let member = steps.count > 2 ? "\(steps[2]): " : ""
            let position = batch.startIndex + index
            found[position] = found[position] ?? member + fieldError.detail
        }
        return found
    }

    /// Creates or updates the jobs of `plan`, then prints the totals and how to undo the import.
    func add(_ plan: CrontabPlan) async throws(Failure) {
        var all = AppliedView()
        var last: Changed<AppliedView>?
        for batch in batches(of: plan.manifests) {
            let change = try await api.change(Endpoints.apply(body: ApplyRequest(Array(batch))))
            all.results += change.response.results
            last = change
        }
        let changed = all.changed
        let done =
            "\(changed.count.counted("job")) imported, \(all.count(of: .unchanged)) "
            + "unchanged, \(plan.refusedSummary)"
        session.report(
            done,
            revision: last?.revision,
            object: last?.response.value ?? .null,
            as: changed
        )
        all.printWarnings(session)
        session.printPreviews(in: all)
        guard !changed.isEmpty else { return }
        session.printNote(
            "  cron still runs these lines. Remove them from the crontab, or they run twice."
        )
        // Offer the undo command only if all jobs are new, or it would delete earlier ones too.
        guard all.count(of: .create) == all.results.count else { return }
        session.printNote("  To undo the import: \(plan.undoCommand)")
    }

    func delete(_ gone: [EarlierImport.Job]) async throws(Failure) {
        for job in gone {
            let request = Endpoints.deleteJob(job.name)
            let revision = try await api.change(request, ifVersion: job.version).revision
            session.printNote(
                "job/\(job.name) deleted" + (revision.map { " · revision \($0)" } ?? "")
            )
        }
    }

    /// Splits `manifests` into slices that each fit into one request.
    private func batches(of manifests: [Value]) -> [ArraySlice<Value>] {
        var starts: [Int] = []
        var bytes = 0
        for (index, manifest) in manifests.enumerated() {
            let size = Wire.bytes(manifest).count
            let count = index - (starts.last ?? 0)
            if starts.isEmpty || count >= Self.batchCount || bytes + size > Self.batchBytes {
                starts.append(index)
                bytes = 0
            }
            bytes += size
        }
        return zip(starts, starts.dropFirst() + [manifests.count]).map { manifests[$0..<$1] }
    }
}

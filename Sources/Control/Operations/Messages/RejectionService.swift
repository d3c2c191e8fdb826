// Saves and reads the counts of refused webhooks, monitoring pings and workers' job definitions.

package import Platform
package import Vocabulary
internal import API
internal import Documents
internal import LockLease
internal import Manifests
internal import Messages

/// Records rejected webhooks, pings and declarations, so that they can be reported.
package struct RejectionService: OperationService {
    /// The length to which the texts in the reason of a refusal are cut before it is stored.
    static let reasonBytes = 400
    /// The same for the location of the refused field.
    static let pointerBytes = 100
    /// Few enough for every store to accept their conditions in one commit.
    private static let batchesPerCommit = 12

    package let editor: Editor
    let rejectionTally: RejectionTally

    /// Counts `problem` for a job or app, whose name the caller has checked.
    package func recordRefusal(
        _ problem: Problem,
        from source: RefusedRequests.Source,
        for subject: String,
        in tenant: String
    ) {
        // A worker retries after a store failure, and a missed ping is reported by its job.
        let isTransient = problem.kind.status >= 500 || problem == .concurrentChange
        if isTransient, source == .ping || source == .declaration { return }
        // A webhook's field errors quote its content, which must not be shown to every channel.
        let fieldError = (source == .webhook ? nil : problem.errors.first).map {
            Reasons.overdue.valueRefused($0.pointer.truncated(to: Self.pointerBytes), $0.reason)
        }
        let reason = (fieldError ?? problem.reason).truncated(to: Self.reasonBytes)
        rejectionTally.add(
            .init(source: source, tenant: tenant, subject: subject, reason: reason, at: clock.now)
        )
    }

    /// Writes the counts to the store every few seconds, and once more when it is cancelled.
    package func saveRefusals(under monitor: ActivityMonitor) async {
        await monitor.loop(.refusals, every: .seconds(3)) { try await saveRefusals() }
        let failure = await Self.failure(within: .seconds(2)) {
            while !rejectionTally.pendingBatches().isEmpty, !Task.isCancelled {
                try await saveRefusals()
            }
        }
        if let failure { monitor.log.warning("refusals.unsaved", ["error": failure]) }
    }

    /// Runs `work` even if the caller is cancelled; returns a message if it fails or times out.
    static func failure(
        within limit: Duration,
        of work: @escaping @Sendable () async throws -> Void
    ) async -> String? {
        // Unstructured tasks escape cancellation, and a hanging store must not block shutdown.
        let timeout = Task { await Task.pause(for: limit) }
        let task = Task {
            defer { timeout.cancel() }
            try await work()
        }
        defer { task.cancel() }
        // The pause returns `false` if the end of the work cancels it.
        if await timeout.value { return "timed out" }
        do { try await task.value } catch { return "\(error)" }
        return nil
    }

    func saveRefusals() async throws {
        let due = rejectionTally.pendingBatches().slices(ofAtMost: Self.batchesPerCommit)
        try await due.map(Array.init).attemptEach { portion in
            try await Ledger.retrying { try await save(portion) }
            rejectionTally.markSaved(portion)
        }
    }

    /// Adds each of `portion` to the store's count, unless an earlier call has done so.
    func save(_ portion: [RejectionTally.Batch]) async throws {
        let keys = portion.map(\.counts.key) + portion.compactMap(\.counts.codeKey)
        // Compare raw bytes, so that an unreadable count is replaced and blocks no other.
        let bytes = try await store.ledger(keys: keys)
        let stored = bytes.compactMapValues { JSON.parseIfValid($0) }
        var writes: [LedgerWrite] = []
        var counts: [String: Int] = [:]
        for batch in portion {
            let (key, group) = (batch.counts.key, batch.counts.group)
            if let codeKey = batch.counts.codeKey {
                // A declaration that was accepted since then has cleared the app's refusals.
                let code = stored[codeKey]
                guard batch.counts.at >= (code?["at"]?.instant ?? .epoch) else { continue }
                writes.append(.expect(codeKey, bytes[codeKey]))
            }
            // Drop a new subject if its tenant has the most subjects that are tracked.
            if stored[key] == nil, let limit = batch.counts.source.subjectLimit {
                if counts[group] == nil {
                    counts[group] = try await ledger.values(under: group).count
                }
                counts[group, default: 0] += 1
                guard counts[group, default: 0] <= limit else { continue }
            }
            guard let mark = batch.marking(stored[key]) else { continue }  // Already counted.
            let former = stored[key].flatMap { RefusedRequests($0) }
            let sum = batch.counts.adding(former).value.with(mark)
            writes += [.expect(key, bytes[key]), .put(key, JSON.bytes(sum))]
        }
        if !writes.isEmpty { try await ledger.post(writes) }
    }

    /// The refusal counts of all tenants.
    package func listedRefusals() async throws -> [RefusedRequests] {
        try await ledger.values(under: LedgerKind.refusedRequests.prefix).compactMap {
            RefusedRequests($0.value)
        }
    }

    /// The refused requests of `job` and its `app` since the job was created.
    ///
    /// A declaration in which only the app's other jobs are refused is left out.
    package func refusals(of job: ObjectRecord, app: String?) async throws -> [RefusedRequests] {
        let keys = RefusedRequests.Source.allCases.compactMap { source in
            let subject = source == .declaration ? app : job.key.name
            return subject.map { source.key(of: $0, in: job.key.tenant) }
        }
        let stored = try await ledger.values(keys)
        let all = keys.compactMap { stored[$0].flatMap { RefusedRequests($0) } }
            .filter { $0.at >= job.createdAt }
        guard let app, all.contains(where: \.isAboutSomeJobs) else { return all }
        let log = try await AppState(of: AppName(app, in: job.key.tenant), in: ledger).log
        return log.reports(job.key.name) ? all : all.filter { !$0.isAboutSomeJobs }
    }

    /// Deletes the refusal counts of jobs that were deleted, or created anew after the refusal.
    package func pruneRefusals() async throws {
        for refused in try await listedRefusals() {
            // A refused worker may have stopped, so an app's silence does not mean that it is fine.
            guard let job = refused.job else { continue }
            let created = try await editor.current(job)?.createdAt ?? .endOfTime
            if created > refused.at { try await store.post([.remove(refused.key)]) }
        }
    }
}

extension RefusedRequests {
    /// For a declaration, the ledger key of the app's last accepted declaration.
    fileprivate var codeKey: String? {
        source == .declaration ? LedgerKind.workerCode.key(subject, in: tenant) : nil
    }

    /// Whether this is about single jobs of a declaration, which the app's log lists.
    fileprivate var isAboutSomeJobs: Bool {
        [Problems.apps.jobRefused.code, Problems.apps.workersDisagree.code].contains(reason.code)
    }

    /// The message shown by `rota why` and in the incident.
    package var summary: Reason {
        let contestCodes = [Problems.apps.jobContested.code, Problems.apps.workersDisagree.code]
        return switch source {
        case .webhook: Reasons.overdue.deliveriesRefused(count, at, reason, subject)
        case .ping: Reasons.overdue.pingsRefused(count, at, reason, subject)
        case .declaration where contestCodes.contains(reason.code):
            Problems.apps.appContested(subject, at, reason)
        case .declaration: Reasons.overdue.declarationsRefused(subject, count, at, reason)
        }
    }
}

extension Incident.Topic {
    /// The writes that clear refusal counts on acknowledgement, since they only need to be seen.
    var refusalRemovals: [LedgerWrite] {
        let sources: [Incident.Kind: [RefusedRequests.Source]] = [
            .refused: [.webhook, .ping], .declarationRefused: [.declaration],
        ]
        return (sources[kind] ?? []).map { .remove($0.key(of: subject, in: tenant)) }
    }
}

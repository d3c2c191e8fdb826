// Saves and reads what was refused to webhooks, pings and workers.

package import Platform
package import Vocabulary
internal import API
internal import JobList
internal import LockLease
internal import Manifests
internal import Messages

extension Operations {
    /// Counts `problem` for a job or app, whose name the caller has checked.
    package func note(
        _ problem: Problem,
        from source: RefusedRequests.Source,
        for subject: String,
        in tenant: String
    ) {
        // A worker repeats what the store has failed, and a missed ping is reported by its job.
        let isPassing = problem.kind.status >= 500 || problem == .overtaken
        if isPassing, source == .ping || source == .declaration { return }
        // What a webhook's sender has written is not for every reader and channel.
        let reason = problem.faults.first.map {
            Reasons.overdue.valueRefused(
                $0.pointer.cut(to: 100),
                source == .webhook ? nil : $0.reason
            )
        }
        refusals.add(
            RefusedRequests(
                source,
                for: subject,
                in: tenant,
                (reason ?? problem.reason).cut(to: 400),
                at: clock.now
            )
        )
    }

    /// Writes the counts to the store every few seconds, until it is cancelled.
    package func saveRefusals(under monitor: ActivityMonitor) async {
        await monitor.loop("refusals", every: .seconds(3)) {
            // In portions whose conditions every store takes in one commit.
            let portions = refusals.take().flatMap { prefix, all in
                stride(from: 0, to: all.count, by: 25).map {
                    (prefix, Array(all[$0...].prefix(25)))
                }
            }
            try await portions.attemptEach { prefix, group in
                do { try await save(group, under: prefix) } catch {
                    for refused in group { refusals.add(refused) }
                    throw error
                }
            }
        }
    }

    private func save(_ group: [RefusedRequests], under prefix: String) async throws(Problem) {
        let ledger = Ledger(store)
        try await Ledger.retrying { () async throws(Problem) in
            let stored = Dictionary(
                try await ledger.values(under: prefix).map { ($0.name, $0.value) }
            ) { $1 }
            let new = group.filter { stored[$0.subject] == nil }.prefix(
                max(0, RefusalTally.subjectLimit - stored.count)
            )
            let writes = (group.filter { stored[$0.subject] != nil } + new).flatMap { refused in
                let former = stored[refused.subject]
                return LedgerWrite.replace(
                    refused.key,
                    former,
                    by: refused.adding(former.flatMap { RefusedRequests($0) }).value
                )
            }
            if !writes.isEmpty { try await ledger.post(writes) }
        }
    }

    /// Those that belong in the list of problems.
    package func listedRefusals() async throws(Problem) -> [RefusedRequests] {
        try await refusals(of: .refusedRequests)
    }

    /// Those of `job` and of its `app`, since the job was made.
    package func refusals(
        of job: ObjectRecord,
        app: String?
    ) async throws(Problem) -> [RefusedRequests] {
        let keys = RefusedRequests.Source.allCases.compactMap { source in
            (source == .declaration ? app : job.key.name).map {
                source.key(of: $0, in: job.key.tenant)
            }
        }
        let stored = try await Ledger(store).values(keys)
        return keys.compactMap { stored[$0].flatMap { RefusedRequests($0) } }.filter {
            $0.at >= job.createdAt
        }
    }

    /// Forgets those of deleted jobs, and after a week those of apps and those without credentials.
    package func pruneRefusals() async throws {
        for refused in try await refusals(of: .refusedRequests) + refusals(of: .unverifiedRequests)
        {
            var isKept = refused.at.duration(to: clock.now) < .seconds(7 * 86_400)
            if let job = refused.job, isKept || refused.source != .unverifiedWebhook {
                isKept = try await editor.current(job)?.createdAt ?? .endOfTime <= refused.at
            }
            if !isKept { try await store.post([.remove(refused.key)]) }
        }
    }

    private func refusals(of kind: LedgerKind) async throws(Problem) -> [RefusedRequests] {
        try await Ledger(store).values(under: kind.prefix).compactMap { RefusedRequests($0.value) }
    }
}

extension RefusedRequests {
    /// For `rota why` and for its incident.
    package var summary: Reason {
        switch source {
        case .webhook: Reasons.overdue.deliveriesRefused(count, at, reason, subject)
        case .unverifiedWebhook: Reasons.overdue.deliveriesUnverified(count, at, reason)
        case .ping: Reasons.overdue.pingsRefused(count, at, reason, subject)
        case .declaration: Reasons.overdue.declarationsRefused(subject, count, at, reason)
        }
    }
}

extension Incident.Topic {
    /// What its acknowledgement removes: refusals only wait for somebody to have seen them.
    var refusalRemovals: [LedgerWrite] {
        let sources: [Incident.Kind: [RefusedRequests.Source]] = [
            .refused: [.webhook, .ping], .declarationRefused: [.declaration],
        ]
        return (sources[kind] ?? []).map { .remove($0.key(of: subject, in: tenant)) }
    }
}

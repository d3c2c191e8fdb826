// Saves and reads what was refused to webhooks, pings and workers.

package import Platform
package import Vocabulary
internal import JobList
internal import LockLease
internal import Messages

extension Operations {
    /// Counts `problem` for a job or app, whose name the caller has checked.
    package func note(
        _ problem: Problem,
        from source: RefusedRequests.Source,
        for subject: String,
        in tenant: String
    ) {
        refusals.add(
            RefusedRequests(
                source,
                for: subject,
                in: tenant,
                problem.reason.cut(to: 400),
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
        try await refusals(of: .refusedRequests).filter { $0.isListed(at: clock.now) }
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

    /// Forgets those that are a week old, unless they still wait for a person.
    package func pruneRefusals() async throws {
        let all = try await refusals(of: .refusedRequests) + refusals(of: .unverifiedRequests)
        for refused in all where refused.at.duration(to: clock.now) > .seconds(7 * 86_400) {
            if refused.isListed(at: clock.now), let job = refused.job,
                try await editor.current(job) != nil
            {
                continue
            }
            try await store.post([.remove(refused.key)])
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
        case .ping: Reasons.overdue.pingsRefused(count, at, reason)
        case .declaration: Reasons.overdue.declarationsRefused(subject, count, at, reason)
        }
    }
}

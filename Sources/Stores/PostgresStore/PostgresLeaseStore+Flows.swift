// Locking and loading for flows (jobs with chains, shards, pools or parameters) in PostgreSQL.

package import LockLease
internal import Postgres
internal import Vocabulary

extension PostgresLeaseStore {
    /// SQL that locks tenants in order of their lock numbers, which are positive, unlike the
    /// store's other locks.
    private static let lockTenants = """
        SELECT pg_advisory_xact_lock($1::int4, number) FROM (
            SELECT DISTINCT (hashtext(tenant) & 1073741823) + 1 AS number
            FROM unnest($2::text[]) AS tenant ORDER BY number) AS ordered
        """

    /// Returns statements that lock `tenants`, so that each has one call on its flows at a time.
    ///
    /// Such a call cannot know in advance which jobs to lock. It also takes a store-wide lock in
    /// shared mode, because members running 0.2.0 take only that one, exclusively.
    func flowLocks(of tenants: Set<String>) -> [Step] {
        guard !tenants.isEmpty else { return [] }
        return [
            Step("SELECT pg_advisory_xact_lock_shared($1::int4, -3)", [lockSpace]),
            Step(Self.lockTenants, [lockSpace, .texts(tenants.sorted())]),
        ]
    }

    package func applyFlowOrder(
        _ order: FlowOrder,
        posting writes: [LedgerWrite]
    ) throws(StoreError) -> FlowOutcome {
        try transact(posting: writes) {
            try loadSlice([.begin, clockRead])
        } decide: { model, now in
            model.applyFlowOrder(order, at: now)
        }
    }

    package func dryRunClaims(_ query: ClaimQuery) throws(StoreError) -> ClaimDryRun {
        try client.withStoreErrors {
            try client.prepare(until: client.deadline())
            defer { client.rollBack() }
            let first = ClaimQuery.firstStarts(where: "uid=ANY($1)")
            let jobs: [Parameter] = [.texts(query.jobs.sorted())]
            var slice = try loadSlice([
                .plain(.beginReading), clockRead, .jobs(where: "uid=ANY($1)", jobs, .optimistic),
                .pendingStarts(where: first, jobs),
            ])
            try loadQuotas(of: slice.model.tenants.sorted(), locking: false, &slice)
            // Decide on a copy, and again after loading whatever the decision turned out to lack.
            while true {
                var trial = slice.model
                let result = trial.dryRunClaims(query, at: slice.now)
                guard let missing = trial.facts?.missing, !missing.isEmpty else { return result }
                try load(missing, startsWhere: first, into: &slice)
            }
        }
    }

    /// Adds `facts`, the data that a decision turned out to lack, to the data already read; the
    /// caller holds ``flowLocks(of:)``, or reads a snapshot.
    func load(
        _ facts: Set<FlowDataKey>,
        startsWhere isOfJobs: String = "uid=ANY($1)",
        into slice: inout Slice
    ) throws {
        let reads: [SliceRead] = [
            .ledger(facts.ledgerKeys),
            .jobs(where: "uid=ANY($1)", [.texts(facts.jobs(besides: slice.model))], .optimistic),
            .pendingStarts(where: isOfJobs, [.texts(facts.jobsWithWork)]),
            .openRuns(where: "uid=ANY($1)", [.texts(facts.jobsWithWork)]),
        ]
        let pastRuns: [SliceRead] = facts.historyKeys.map {
            .closedRuns(
                where: "uid=$1 AND instant=$2",
                [.text($0.job), .instant($0.scheduledTime)]
            )
        }
        try extend(&slice, with: reads + pastRuns)
        slice.model.facts?.add(facts)
    }
}

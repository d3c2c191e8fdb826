// Locking and loading the data that the flow rules need, in PostgreSQL.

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

    /// The locks that serialize a tenant's flow calls, whose jobs are unknown until they decide.
    ///
    /// Members running 0.2.0 take the first lock exclusively, for any tenant.
    func flowLocks(of tenants: Set<String>) -> [Step] {
        guard !tenants.isEmpty else { return [] }
        return [
            Step("SELECT pg_advisory_xact_lock_shared($1::int4, -3)", [lockSpace]),
            Step(Self.lockTenants, [lockSpace, .texts(tenants.sorted())]),
        ]
    }

    private static let pastRuns = """
        SELECT \(StoredRun.postgresColumns.names()) FROM closed_run WHERE uid=$1 AND instant=$2
        """

    package func steer(
        _ order: FlowOrder,
        posting writes: [LedgerWrite]
    ) throws(StoreError) -> FlowOutcome {
        let deadline = client.deadline()
        let call = WriteCall(counter: .store, writes: writes) { model, now in
            model.steer(order, at: now)
        }
        return try write(call, until: deadline) { _ throws(QueryFailure) in
            var slice = Slice(settings: settings)
            slice.setClock(
                try client.roundTrip(
                    [Step.begin, Step("SELECT \(SliceQuery.clock(1))", [clock])],
                    until: deadline
                )[1]
            )
            return slice
        }
    }

    /// Loads `facts` in one round trip, under ``flowLocks(of:)``; each job's `turn` detects
    /// concurrent edits.
    func load(
        _ facts: Set<StoreFact>,
        into slice: inout Slice,
        _ deadline: Connection.Deadline
    ) throws(QueryFailure) {
        let results = try client.roundTrip(
            [
                Step(Self.ledgerQuery, [.texts(facts.ledgerKeys)]),
                Step(
                    SliceQuery.cursors(where: "uid=ANY($1)", .optimistic),
                    [.texts(facts.jobs(besides: slice.model))]
                ),
                Step(SliceQuery.triggers(where: "uid=ANY($1)"), [.texts(facts.jobsWithWork)]),
                Step(SliceQuery.openRuns(where: "uid=ANY($1)"), [.texts(facts.jobsWithWork)]),
            ]
                + facts.historyKeys.map {
                    Step(Self.pastRuns, [.text($0.job), .instant($0.scheduledTime)])
                },
            until: deadline
        )
        try client.decoding { () throws(StoreError) in
            slice.model.ledger.merge(try results[0].ledger()) { $1 }
            try slice.addJobs(results[1])
            try slice.addTriggers(results[2])
            for rows in results[3...] { try slice.addRuns(rows) }
        }
        slice.model.facts?.add(facts)
    }
}

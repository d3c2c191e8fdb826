// Identifying the store, and putting it back into service after a restore from a backup.

package import LockLease
internal import Postgres
internal import Vocabulary

extension PostgresLeaseStore {
    /// Reconnects if necessary, lets calls use the store again, and returns its identity.
    package func identify() throws(StoreError) -> StoreIdentity {
        try client.identify(until: client.deadline())
        return try identity()
    }

    /// SQL for the total of `counter` over the store's own row and the sessions' rows.
    static func total(_ counter: String) -> String {
        func sum(_ table: String) -> String {
            "(SELECT coalesce(sum(\(counter)), 0)::int8 FROM \(table))"
        }
        let renewals = counter == "writes" ? " + \(sum("session"))" : ""
        return "\(counter) + \(sum("tally"))\(renewals)"
    }

    private func identity() throws(StoreError) -> StoreIdentity {
        let sql = """
            SELECT store_id, head_epoch, sequence, digest, \(Self.total("writes")),
            \(SliceQuery.clock(1)) FROM meta
            """
        let identity = try client.read(sql, [clock]).meta(of: client.url) { columns in
            StoreIdentity(
                id: columns.text(),
                schema: Migration.newest,
                head: columns.position(),
                writes: columns.integer(),
                clock: columns.instant()
            )
        }
        client.shared.record(writes: identity.writes)
        return identity
    }

    package func acceptHistory(beyond past: UInt32) throws(StoreError) -> StoreIdentity {
        try client.transaction(within: settings.sweepTimeout) {
            // Lock the tables too, to block calls that do not take the job list lock.
            let lock = Step(
                "LOCK TABLE cursor, session, tally, open_run, pending IN EXCLUSIVE MODE"
            )
            let now = try client.roundTrip([.begin, listLock, lock, clockRead.step])[3].clock
            let beginning = Step(Self.beginEpoch, [.integer(Int64(past))])
            let begun = try client.roundTrip([beginning])
            let epoch = UInt32(clamping: begun[0].first?.integer(0) ?? 0)
            let firstNumber = StoreHistory.firstNumber(ofEpoch: epoch)
            let record = HistoryAcceptance(ofEpoch: epoch, at: now).bytes
            let putRecord = Step(
                DeltaWriter.putLedger,
                [.texts([HistoryAcceptance.key]), .blobs([record])]
            )
            return Self.acceptance(at: now, firstNumber) + [putRecord]
        }
        pulses.hint()
        return try identity()
    }

    /// Moves the store to an epoch above both its own and `$1`, and returns that epoch.
    private static let beginEpoch = """
        UPDATE meta SET epoch=greatest(epoch, head_epoch, $1)+1,
        head_epoch=greatest(epoch, head_epoch, $1)+1, floor=sequence, writes=writes+1,
        triggers=triggers+1, kills=kills+1 RETURNING epoch
        """

    /// Returns statements that end all sessions and runs, and skip all work up to `now`.
    ///
    /// Pending starts with one of `causes` become skips, as does each job's time from its cursor to
    /// `now`. Session IDs, pending start IDs and fencing tokens rise to at least `firstNumber`.
    private static func acceptance(at now: Instant, _ firstNumber: Int64) -> [Step] {
        let columns = StoredRun.postgresColumns.names()
        // This selects each column of an open run, but parameters for its state, reason and end.
        let ended = columns.replacing("state,", with: "$1,").replacing("reason,", with: "$2,")
            .replacing("finished_at,", with: "$3,")
        let reason = Parameter.text(SkipReason.history.rawValue)
        let causes = [Cause.schedule, .catchUp, .queued, .replacement]
        let putSkip = "INSERT INTO skip(uid, through, since, count, reason, at)"
        let onConflict = """
            ON CONFLICT (uid, through) DO UPDATE SET since=excluded.since, count=excluded.count,
            reason=excluded.reason, at=excluded.at
            """
        return [
            Step("UPDATE tally SET live=false WHERE live"),
            Step("UPDATE session SET live=false, ended_at=$1 WHERE live", [.instant(now)]),
            Step(
                "INSERT INTO closed_run(\(columns)) SELECT \(ended) FROM open_run",
                [.text(RunState.lost.rawValue), .text(StoreHistory.reason.text), .instant(now)]
            ),
            Step("DELETE FROM open_run"),
            Step(
                """
                \(putSkip) SELECT DISTINCT ON (uid, instant) uid, instant, instant-1, 1, $1, $2
                FROM pending WHERE cause=ANY($3) \(onConflict)
                """,
                [reason, .instant(now), .texts(causes.map(\.word))]
            ),
            Step("DELETE FROM pending"),
            // This forces readers of the event feed to list the runs again.
            Step("DELETE FROM event"),
            Step("INSERT INTO event(at, body) VALUES(0, ''::bytea)"),
            Step(
                """
                \(putSkip) SELECT uid, $2, at, 0, $1, $2 FROM cursor
                WHERE deleted_at IS NULL AND at<$2 \(onConflict)
                """,
                [reason, .instant(now)]
            ),
            Step(
                """
                UPDATE cursor SET open=0, turn=turn+1, fence=greatest(fence, $2),
                at=CASE WHEN deleted_at IS NULL THEN greatest(at, $1) ELSE at END
                """,
                [.instant(now), .integer(firstNumber)]
            ),
            Step("UPDATE meta SET fence_floor=greatest(fence_floor, $1)", [.integer(firstNumber)]),
            raise("session_id", to: firstNumber),
            raise("trigger_id", to: firstNumber),
        ]
    }

    private static func raise(_ sequence: String, to number: Int64) -> Step {
        Step(
            "SELECT setval('\(sequence)', greatest(last_value, $1)) FROM \(sequence)",
            [.integer(number)]
        )
    }
}

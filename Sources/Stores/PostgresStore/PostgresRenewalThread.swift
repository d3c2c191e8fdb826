internal import LockLease
internal import Platform
internal import Postgres
internal import Vocabulary

/// Renews sessions on a thread of its own, which has priority for connections.
///
/// A renewal is one round trip and locks only the session's row, so a claim that waits for another
/// node's lock does not delay the heartbeat.
actor PostgresRenewalThread {
    private let client: ThreadClient
    private let loop: EventLoop

    init(_ client: sending ThreadClient) {
        self.client = client
        loop = EventLoop(name: "store-renewals")
    }

    deinit {
        loop.stop()
    }

    nonisolated var unownedExecutor: UnownedSerialExecutor {
        unsafe loop.asUnownedSerialExecutor()
    }

    /// The beat is the sum of the renewals and of the other writes, which `tally.beats` counts.
    private static let incrementBeat = """
        UPDATE session SET beat=beat+1, writes=writes+1 WHERE id=$1 AND live
        RETURNING beat + (SELECT beats FROM tally WHERE session=$1)
        """
    private static let state = """
        SELECT head_epoch, sequence, digest, \(PostgresLeaseStore.total("writes")) FROM meta
        """
    private static let killOrders = SliceQuery.openRuns(
        where: "session=$1 AND kill_author IS NOT NULL ORDER BY id"
    )

    /// Raises the session's renewal count (beat), and returns it with the node's kill orders.
    ///
    /// The result also has the job list's newest commit and the store's write count.
    func renew(_ session: SessionID) throws(StoreError) -> Renewal {
        let id: [Parameter] = [.integer(session)]
        let steps = [Step(Self.incrementBeat, id), Step(Self.killOrders, id), Step(Self.state)]
        let results = try client.withStoreErrors { try client.write(steps) }
        guard let beat = results[0].first?.integer(0) else { throw .sessionLost }
        let killOrders = try results[1].runs().compactMap(\.record.kill)
        let renewal = try results[2].meta(of: client.url) { columns in
            Renewal(
                beat: Beat(beat),
                head: columns.position(),
                writes: columns.integer(),
                kills: killOrders
            )
        }
        client.shared.record(writes: renewal.writes)
        return renewal
    }
}

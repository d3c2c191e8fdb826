// Opening, listing and expiring sessions.

package import LockLease
internal import Postgres
package import Vocabulary

extension PostgresLeaseStore {
    private static let openRunCount = """
        (SELECT count(*) FROM open_run WHERE open_run.session=session.id)
        """

    package func openSession(
        _ node: NodeIdentity,
        term: Duration
    ) throws(StoreError) -> SessionID {
        do throws(StoreError) {
            // If two nodes with the same name race, the unique index stops one of them.
            let deadline = client.deadline()
            let call = WriteCall(counter: .store) { model, now throws(StoreError) in
                try model.openSession(node, term: term, at: now)
            }
            return try write(call, until: deadline) { _ throws(QueryFailure) in
                try loadSameNameSessions(of: node, deadline)
            }
        } catch {
            guard case .nodeNameInUse(let view) = error else { throw error }
            throw .nodeNameInUse(try self.view(of: view.id) ?? view)
        }
    }

    private func loadSameNameSessions(
        of node: NodeIdentity,
        _ deadline: Connection.Deadline
    ) throws(QueryFailure) -> Slice {
        let steps = [
            Step(SliceQuery.sessions(where: "node=$1 AND session.live"), [.text(node.name.text)])
        ]
        return try loadSessions(steps, deadline)
    }

    /// Begins a transaction; reads sessions and the clock.
    private func loadSessions(
        _ steps: [Step],
        _ deadline: Connection.Deadline
    ) throws(QueryFailure) -> Slice {
        let clock = Step("SELECT \(SliceQuery.clock(1))", [clock])
        let results = try client.roundTrip([Step.begin] + steps + [clock], until: deadline)
        return try client.decoding { () throws(StoreError) in
            var slice = Slice(settings: settings)
            try slice.addSessions(results[1])
            slice.setClock(results[2])
            return slice
        }
    }

    private func view(of session: SessionID) throws(StoreError) -> SessionView? {
        try client.read(
            SliceQuery.sessions(where: "id=$1", openRuns: Self.openRunCount),
            [.integer(session)]
        ).first("a session") { SessionView(&$0) }
    }

    package func sessions() throws(StoreError) -> [SessionView] {
        let sql = SliceQuery.sessions(where: "true ORDER BY id", openRuns: Self.openRunCount)
        return try client.read(sql).all("a session") { SessionView(&$0) }
    }

    package func expire(
        _ session: SessionID,
        observed: Beat
    ) throws(StoreError) -> Bool {
        let deadline = client.deadline()
        let call = WriteCall(counter: .session(session)) { model, now throws(StoreError) in
            model.expire(session, observed: observed, at: now)
        }
        return try write(call, until: deadline) { _ throws(QueryFailure) in
            let lock = SliceQuery.sessions(where: "id=$1") + " FOR NO KEY UPDATE"
            return try loadSessions([Step(lock, [.integer(session)])], deadline)
        }
    }
}

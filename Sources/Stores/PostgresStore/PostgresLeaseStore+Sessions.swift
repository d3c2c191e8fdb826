// Opening, listing and expiring sessions.

package import LockLease
internal import Postgres
package import Vocabulary

extension PostgresLeaseStore {
    private static let openRunCount = """
        (SELECT count(*) FROM open_run WHERE open_run.session=session.id)
        """

    package func openSession(_ node: NodeIdentity, term: Duration) throws(StoreError) -> SessionID {
        do throws(StoreError) {
            // If two nodes with the same name race, the unique index stops one of them.
            return try transact {
                let name = Parameter.text(node.name.text)
                return try loadSlice([
                    .begin, .sessions(where: "node=$1 AND session.live", [name]), clockRead,
                ])
            } decide: { model, now throws(StoreError) in
                try model.openSession(node, term: term, at: now)
            }
        } catch {
            guard case .nodeNameInUse(let view) = error else { throw error }
            throw .nodeNameInUse(try self.view(of: view.id) ?? view)  // Adds the open runs' count.
        }
    }

    private func view(of session: SessionID) throws(StoreError) -> SessionView? {
        try client.read(
            SliceQuery.sessions(where: "id=$1", openRuns: Self.openRunCount),
            [.integer(session)]
        ).first("a session") { $0.session() }
    }

    package func sessions() throws(StoreError) -> [SessionView] {
        let sql = SliceQuery.sessions(where: "true ORDER BY id", openRuns: Self.openRunCount)
        return try client.read(sql).all("a session") { $0.session() }
    }

    package func expire(_ session: SessionID, observed: Beat) throws(StoreError) -> Bool {
        try transact(counter: .session(session)) {
            try loadSlice([.begin, .lockedSession(session), clockRead])
        } decide: { model, now in
            model.expire(session, observed: observed, at: now)
        }
    }
}

// Sessions in SQLite, and the runs that dead ones leave.

package import LockLease
internal import SQLite
package import Vocabulary

extension SQLiteLeaseStore {
    package func openSession(_ node: NodeIdentity, term: Duration) throws(StoreError) -> SessionID {
        var opened: SessionID?  // The session whose lock is dropped if the commit fails.
        do throws(StoreError) {
            return try write { file in
                let now = settings.clock()
                let live = try views(where: "node=? AND live=1", [.text(node.name.text)])
                let id = try file.decide(at: now) { model in
                    model.counters.sessions = try file.highestID(in: "session")
                    for view in live {
                        model.add(view)
                        if view.isGone { model.gone.insert(view.id) }
                    }
                } call: { model throws(StoreError) in
                    try model.openSession(node, term: term, at: now)
                }
                // Lock before the commit, so that no other process sees the session unlocked.
                opened = id
                try locks.acquire(id)
                return id
            }
        } catch {
            if let opened { locks.drop(opened) }
            throw error
        }
    }

    package func resumeSession(_ session: SessionID, of node: NodeName) async throws(StoreError) {
        let live = try views(
            where: "id=? AND node=? AND live=1",
            [.integer(session.rawValue), .text(node.text)]
        )
        guard let view = live.first else { throw .sessionLost }
        // If the lock cannot be taken, the process that holds it is still alive.
        guard locks.reacquire(session) else { throw .nodeNameInUse(view) }
        do throws(StoreError) {
            _ = try await renew(session)
        } catch {
            locks.drop(session)
            throw error
        }
    }

    /// The file that the process supervising the session's runs locks to show that it is alive.
    package func holdFile(of session: SessionID) -> String? {
        locks.holdFile(of: session)
    }

    package func sessions() throws(StoreError) -> [SessionView] {
        try views(where: "1", [])
    }

    private func views(
        where condition: String,
        _ values: [SQLValue]
    ) throws(StoreError) -> [SessionView] {
        let sql = """
            SELECT \(SessionView.columns),
            (SELECT count(*) FROM run WHERE run.session=session.id AND state='open')
            FROM session WHERE \(condition) ORDER BY id
            """
        return try file().decodeAll("a session", sql, values) { columns, row in
            var view = columns.session(row)
            let bootID = view.node.bootID
            let isFromOtherBoot =
                !bootID.isEmpty && !settings.bootID.isEmpty && bootID != settings.bootID
            view.isGone = isFromOtherBoot || locks.isGone(view.id)
            return view
        }
    }

    package func expire(_ session: SessionID, observed: Beat) throws(StoreError) -> Bool {
        try transact { file, model, _ in
            try file.load(session: session, into: &model)
        } call: { model, now in
            model.expire(session, observed: observed, at: now)
        }
    }

    package func closeSession(_ session: SessionID) throws(StoreError) {
        try transact { file, model, _ in
            try file.load(session: session, into: &model)
            // An expired session's open runs are left to the node that takes over.
            guard model.isLive(session) == true else { return }
            try file.loadEnding(file.openRuns(of: session, limit: .max), into: &model)
        } call: { model, now throws(StoreError) in
            try model.closeSession(session, at: now)
        }
        locks.drop(session)
    }

    package func takeOver(
        _ dead: SessionID,
        by session: SessionID,
        limit: Int,
        sparing spared: Set<RunID>
    ) throws(StoreError) -> [RunRecord] {
        try transact { file, model, _ in
            for id in [dead, session] { try file.load(session: id, into: &model) }
            guard model.isLive(dead) == false else { return }
            let oldest = try file.openRuns(of: dead, limit: limit + spared.count)
            try file.loadEnding(oldest, into: &model)
        } call: { model, now throws(StoreError) in
            try model.takeOver(dead, by: session, limit: limit, sparing: spared, at: now)
        }
    }
}

extension StoreFile {
    fileprivate func openRuns(of session: SessionID, limit: Int) throws -> [StoredRun] {
        try storedRuns(
            where: "session=? AND state='open' ORDER BY id LIMIT ?",
            [.integer(session.rawValue), .integer(Int64(clamping: max(0, limit)))]
        )
    }
}

// Node sessions in etcd: a live one has a key whose version counts its renewals (its beat).

package import LockLease
package import Vocabulary

extension EtcdLeaseStore {
    package func openSession(
        _ node: NodeIdentity,
        term: Duration
    ) async throws(StoreError) -> SessionID {
        try await ready()
        let nonce = random.next()
        let value = SessionValue(node: node, term: .milliseconds(term.milliseconds), nonce: nonce)
        var rounds = 0
        while true {
            let reading = try await read([
                .one(keys.node(node.name)), .one(keys.sessionCount), .one(keys.accepting),
            ])
            guard reading.responses[2].entries.isEmpty else {
                throw .unavailable(
                    "nodes cannot join until rota-master store accept or store move has finished"
                )
            }
            if let entry = reading.responses[0].entries.first,
                let (holder, stored) = try await view(ofLive: entry, at: reading.revision)
            {
                // The session is ours if an earlier attempt was applied but its response was lost.
                if stored.nonce == nonce { return holder.id }
                throw .nodeNameInUse(holder)
            }
            let counter = reading.responses[1].entries.first
            let session = SessionID(try decodeCount(counter) + 1)
            let conditions: [KeyCondition] = [
                .isAbsent(keys.node(node.name)), .isAbsent(keys.accepting),
                .modified(keys.sessionCount, at: counter?.modified ?? 0),
            ]
            let count = KeyOperation.put(keys.sessionCount, countBytes(session.rawValue))
            if try await send(begin(session, value) + [count], if: conditions) {
                cache.sessions[session] = value
                return session
            }
            rounds += 1
            try await backOff(rounds, "opening a session for node \(node.name)")
        }
    }

    /// Returns the operations that store a live session and reserve its node's name.
    func begin(_ session: SessionID, _ value: SessionValue) -> [KeyOperation] {
        let key = keys.liveSession(session)
        let hexID = Array(keys.lastPart(key).utf8)
        return [.put(key, value.bytes), .put(keys.node(value.node.name), hexID)]
    }

    func countBytes(_ count: Int64) -> [UInt8] { modified(ByteWriter()) { $0.put(count) }.bytes }

    func decodeCount(_ entry: KeyEntry?) throws(StoreError) -> Int64 {
        guard let entry else { return 0 }
        return try decoding("the count of sessions") {
            var reader = ByteReader(entry.value)
            return try reader.number()
        }
    }

    /// The session that holds a node name, or `nil` if it has since ended.
    private func view(
        ofLive name: KeyEntry,
        at revision: Int64
    ) async throws(StoreError) -> (SessionView, SessionValue)? {
        let id = try decoding("the session of \(name.key)") {
            // The value is the last part of the session's key, so it is parsed as a key.
            let text = "/" + String(decoding: name.value, as: UTF8.self)
            return SessionID(try keys.lastNumber(EtcdKey(text)))
        }
        let reading = try await read(
            [.one(keys.liveSession(id)), .all(under: keys.open(by: id), .countOnly)],
            at: revision
        )
        guard let entry = reading.responses[0].entries.first else { return nil }
        let value = try decoding("session \(id)") { try SessionValue(entry.value) }
        let open = Int(reading.responses[1].count)
        return (value.view(id, beat: entry.beat, openRuns: open), value)
    }

    package func sessions() async throws(StoreError) -> [SessionView] {
        try await ready()
        var entries: [KeyEntry] = []
        let revision = try await allPages(under: keys.liveSession) { entries += $0 }
        try await allPages(under: keys.deadSession, at: revision) { entries += $0 }
        let found = try decoding("a session") {
            try entries.map { entry in
                let id = SessionID(try keys.lastNumber(entry.key))
                return try SessionValue(entry.value).view(id, beat: entry.beat, openRuns: 0)
            }
        }
        let counts = try await read(
            found.map { .all(under: keys.open(by: $0.id), .countOnly) },
            at: revision
        ).responses.map { Int($0.count) }
        return zip(found, counts).map { view, count in modified(view) { $0.openRuns = count } }
            .sorted { $0.id < $1.id }
    }

    package func expire(_ session: SessionID, observed: Beat) async throws(StoreError) -> Bool {
        try await ready()
        let nonce = random.next()
        guard let entry = try await entry(keys.liveSession(session)),
            entry.version == observed.rawValue + 1
        else { return false }  // A key's version is 1 at its creation, when the beat is 0.
        let value = try decoding("session \(session)") { try SessionValue(entry.value) }
        let transaction = EtcdTransaction(
            conditions: [.version(keys.liveSession(session), entry.version)],
            success: end(session, value, beat: observed, at: gateway.clock, nonce: nonce),
            failure: [.read(.one(keys.deadSession(session)))]
        )
        let response = try await send(transaction)
        if response.isSuccess { return true }
        guard let dead = response.ranges.first?.entries.first else { return false }
        // The expiry may be ours: libcurl resends if a reused connection breaks before a response.
        return try decoding("session \(session)") {
            try SessionValue(dead.value).end?.nonce == nonce
        }
    }

    /// Drops a session from the cache, and returns the operations that end it but not its runs.
    ///
    /// `nonce` is a random number by which a retried call recognizes its own write.
    func end(
        _ session: SessionID,
        _ value: SessionValue,
        beat: Beat,
        at now: Instant,
        nonce: UInt64
    ) -> [KeyOperation] {
        cache.sessions[session] = nil
        var ended = value
        ended.end = SessionValue.End(beat: beat, at: now, nonce: nonce)
        return [
            .delete(keys.liveSession(session)), .delete(keys.node(value.node.name)),
            .put(keys.deadSession(session), ended.bytes),
        ]
    }
}

extension KeyEntry {
    /// How often the live session stored at this key has been renewed.
    var beat: Beat { Beat(version - 1) }
}

internal import LockLease
internal import Platform
internal import Vocabulary

/// Renews sessions on a thread and connections of its own, so as not to queue behind other calls.
actor EtcdRenewals {
    private let keys: StoreKeys
    private let gateway: EtcdGateway
    private let reachability: StoreReachability
    private let loop: EventLoop

    init(_ settings: EtcdSettings, _ keys: StoreKeys, _ reachability: StoreReachability) {
        self.keys = keys
        self.reachability = reachability
        gateway = EtcdGateway(settings, callTimeout: settings.callTimeout / 2)
        loop = EventLoop(name: "store-renewals")
    }

    deinit {
        loop.stop()
    }

    nonisolated var unownedExecutor: UnownedSerialExecutor {
        unsafe loop.asUnownedSerialExecutor()
    }

    /// Forgets the highest etcd revision seen, so that renewals work after etcd was restored.
    ///
    /// The gateway otherwise rejects any response with a lower revision than an earlier one.
    nonisolated func resetRevision() {
        gateway.resetRevision()
    }

    /// Renews `session` in one request that conflicts with no other call.
    ///
    /// Rewriting the session's key raises its version, which is the renewal counter (`beat`).
    func renew(_ session: SessionID) async throws(StoreError) -> Renewal {
        try reachability.check()
        let key = keys.liveSession(session)
        let transaction = EtcdTransaction(
            conditions: [.exists(key)],
            success: [
                .touch(key), .read(KeyRange(start: key, content: .keysOnly)),
                .read(.one(keys.head)), .read(.all(under: keys.kills(for: session))),
            ]
        )
        let response: TransactionResponse
        do throws(GatewayError) {
            response = try await gateway.transact(transaction)
        } catch {
            throw reachability.recordFailure(error)
        }
        guard response.isSuccess else { throw .sessionLost }
        do {
            return try renewal(response)
        } catch {
            throw .corrupt("etcd: cannot decode the data read to renew session \(session)")
        }
    }

    private func renewal(_ response: TransactionResponse) throws -> Renewal {
        let ranges = response.ranges  // One for each read: the session, the head, the kill orders.
        guard ranges.count == 3, let session = ranges[0].entries.first else {
            throw UnreadableValue()
        }
        return try Renewal(
            beat: session.beat,
            head: ranges[1].entries.first.map { try HeadValue($0.value).head } ?? .start,
            writes: response.header.revision ?? 0,
            kills: ranges[2].entries.map { try KillOrder(RunID(keys.lastPart($0.key)), $0.value) }
        )
    }
}

// Renewals on a thread and connections of their own.

internal import LockLease
internal import Platform
internal import Vocabulary

/// Renews sessions without queuing behind the process's other store calls.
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

    nonisolated func resetRevision() {
        gateway.resetRevision()
    }

    /// Renews `session` in one request that conflicts with no other call.
    ///
    /// Rewriting the session's key raises its version, which is the beat.
    func renew(_ session: SessionID) async throws(StoreError) -> Renewal {
        try reachability.check()
        let response: TransactionResponse
        do throws(GatewayError) {
            response = try await gateway.transact(
                EtcdTransaction(
                    conditions: [.exists(keys.liveSession(session))],
                    success: [
                        .touch(keys.liveSession(session)),
                        .read(
                            KeyRange(start: keys.liveSession(session), content: .keysOnly)
                        ),
                        .read(.one(keys.head)), .read(.all(under: keys.kills(for: session))),
                    ]
                )
            )
        } catch {
            throw reachability.recordFailure(error)
        }
        guard response.isSuccess else { throw .sessionLost }
        do throws(UnreadableValue) {
            return try renewal(response)
        } catch {
            throw .corrupt("etcd: cannot decode the data read to renew session \(session)")
        }
    }

    private func renewal(_ response: TransactionResponse) throws(UnreadableValue) -> Renewal {
        let ranges = response.ranges
        guard ranges.count == 3, let session = ranges[0].entries.first else {
            throw UnreadableValue()
        }
        var orders: [KillOrder] = []
        for entry in ranges[2].entries {
            orders.append(try KillOrder(RunID(keys.lastPart(entry.key)), entry.value))
        }
        let head = try ranges[1].entries.first.map { entry throws(UnreadableValue) in
            try HeadValue(entry.value).head
        }
        return Renewal(
            beat: Beat(session.version - 1),
            head: head ?? .start,
            writes: response.header.revision ?? 0,
            kills: orders
        )
    }
}

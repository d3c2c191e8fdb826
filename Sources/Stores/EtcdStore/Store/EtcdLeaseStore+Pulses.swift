// Pulses in etcd: counters that members watch to learn of new pending starts and kill orders.

package import LockLease
internal import Platform
internal import Vocabulary

/// A pulse is the sum of a number in ``StoreKeys/counters`` and the version of a fallback key.
///
/// If another writer changed the number first, a commit writes the fallback key instead of failing.
/// It also rewrites the counters key, because members running 0.2.0 use it to detect conflicts.
extension EtcdLeaseStore {
    package func pulse() async throws(StoreError) -> StorePulse {
        try await ready()
        return try await readPulse().pulse
    }

    private func readPulse() async throws(StoreError) -> (pulse: StorePulse, revision: Int64) {
        let pulseKeys = [keys.head, keys.counters, keys.startPulse, keys.killPulse]
        let reading = try await read(pulseKeys.map(KeyRange.one))
        var slice = slice()
        try decoding("the store's metadata and change counters") {
            try slice.add(head: reading.responses[0])
            try slice.add(counters: reading.responses[1])
        }
        let versions = reading.responses[2...].map { $0.entries.first?.version ?? 0 }
        let pulse = StorePulse(
            head: slice.head.head,
            pendingStarts: slice.counters.startPulse + versions[0],
            kills: slice.counters.killPulse + versions[1]
        )
        return (pulse, reading.revision)
    }

    /// How long to wait before polling when a watch is refused or breaks.
    private static let pollInterval = Duration.milliseconds(200)

    /// Watches for a change of the pulse, then reads it again even if the watch failed.
    package func pulse(
        after seen: StorePulse,
        within limit: Duration
    ) async throws(StoreError) -> StorePulse {
        try await ready()
        let (pulse, revision) = try await readPulse()
        guard pulse == seen, limit > .zero else { return pulse }
        let began = SystemClock.monotonic
        if await !gateway.watch(keys.meta, after: revision, within: limit) {
            let left = limit - began.duration(to: SystemClock.monotonic)
            if left > .zero { await Task.pause(for: min(left, Self.pollInterval)) }
        }
        return try await readPulse().pulse
    }

    /// Sends `transaction`, which must include any ``EtcdSlice/pulseWrite(to:)`` of `model`.
    ///
    /// If that step could not raise the counters, they are raised afterwards for 0.2.0 members.
    func send(
        _ transaction: EtcdTransaction,
        movingPulsesOf slice: EtcdSlice,
        to model: StoreModel
    ) async throws(StoreError) -> TransactionResponse {
        let response = try await send(transaction)
        // The response has the counters only if the step took its failure branch, which reads them.
        guard slice.movesPulses(model), let entry = response.responses.entry(of: keys.counters),
            let found = ifValid({ try CounterValue(entry.value) })
        else { return response }
        await raiseCounters(from: found, to: slice.raising(found, as: model))
        return response
    }

    /// Raises the counters to at least `wanted`, unless another process already has.
    private func raiseCounters(from found: CounterValue, to wanted: CounterValue) async {
        var known = found
        // A round returns an entry only if it was lost, because another process raised a counter.
        for _ in 0..<settings.attemptLimit {
            var raised = known
            raised.startPulse = max(known.startPulse, wanted.startPulse)
            raised.killPulse = max(known.killPulse, wanted.killPulse)
            guard raised != known else { return }
            let raise = EtcdTransaction(
                conditions: [.value(keys.counters, known.bytes)],
                success: [.put(keys.counters, raised.bytes)],
                failure: [.read(.one(keys.counters))]
            )
            guard
                let entry = await ifSuccessful({
                    try await gateway.transact(raise).responses.entry(of: keys.counters)
                }),
                let newer = ifValid({ try CounterValue(entry.value) })
            else { return }
            known = newer
        }
    }
}

extension EtcdSlice {
    /// How many of a transaction's allowed operations to reserve for ``pulseWrite(to:)``.
    static let pulseWidth = 4

    /// Whether `after` has advanced the pending start or kill pulse beyond what this slice read.
    func movesPulses(_ after: StoreModel) -> Bool { raising(counters, as: after) != counters }

    /// The operation that advances the pulses to match `after`, or `nil` if they are unchanged.
    func pulseWrite(to after: StoreModel) -> KeyOperation? {
        let raised = raising(counters, as: after)
        guard raised != counters else { return nil }
        let isNew = revisions[keys.counters, default: 0] == 0
        var write = EtcdTransaction(
            conditions: [isNew ? .isAbsent(keys.counters) : .value(keys.counters, counters.bytes)],
            success: [.put(keys.counters, raised.bytes)],
            failure: [.touch(keys.counters), .read(.one(keys.counters))]
        )
        if raised.startPulse != counters.startPulse {
            write.failure.append(.put(keys.startPulse, []))
        }
        if raised.killPulse != counters.killPulse { write.failure.append(.put(keys.killPulse, [])) }
        return .nested(write)
    }

    /// Returns `value` with its pulses advanced by as much as they advanced in `after`.
    func raising(_ value: CounterValue, as after: StoreModel) -> CounterValue {
        var value = value
        value.startPulse += after.counters.startPulse - model.counters.startPulse
        value.killPulse += after.counters.killPulse - model.counters.killPulse
        return value
    }
}

extension [OperationResponse] {
    /// The entry returned by a read of `key`, at any nesting depth.
    fileprivate func entry(of key: EtcdKey) -> KeyEntry? {
        for response in self {
            switch response {
            case .range(let range):
                if let entry = range.entries.first, entry.key == key { return entry }
            case .nested(_, let responses): if let entry = responses.entry(of: key) { return entry }
            case .put, .deleted: break
            }
        }
        return nil
    }
}

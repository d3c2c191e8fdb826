// A queue for calls that repeatedly lose write conflicts.

internal import LockLease
internal import Platform
internal import Vocabulary

/// A call's place in the queue for writing some jobs, which makes later calls wait for it.
///
/// Reservations only provide fairness. Transaction conditions keep writes safe even if a caller
/// ignores reservations.
struct Reservation: Equatable {
    /// The maximum number of a group's jobs, and of its keys, to store: enough to detect overlaps.
    private static let limit = 200

    let key: EtcdKey
    /// The revision at which the reservation was created.
    let position: Int64
    let group: JobGroup

    /// Parses a reservation; one with an unreadable value blocks no other call.
    init(_ entry: KeyEntry) {
        var reader = ByteReader(entry.value)
        let jobs = ifValid { try reader.texts() } ?? []
        let ledgerKeys = ifValid { try reader.texts() } ?? []
        key = entry.key
        position = entry.created
        group = JobGroup(jobs: Set(jobs.map { UID($0) }), ledgerKeys: Set(ledgerKeys))
    }

    static func bytes(for group: JobGroup) -> [UInt8] {
        var writer = ByteWriter()
        writer.put(each: Array(group.jobs.sorted().prefix(limit))) { $0.put($1.text) }
        // Keep the last keys, since the widely shared ones of pools and quotas sort last.
        writer.put(each: Array(group.ledgerKeys.sorted().suffix(limit))) { $0.put($1) }
        return writer.bytes
    }
}

/// The retry and queueing state of one call that competes with others.
struct Turn {
    /// A description of the call for error messages.
    let label: () -> String
    fileprivate var rounds = 0
    fileprivate var reservation: EtcdKey?
    /// The jobs and ledger records that the last attempt failed to write.
    fileprivate var contested = JobGroup()
    /// Whether the call has given way to another's reservation, and so must join the queue.
    fileprivate var hasYielded = false

    /// Returns the reservations that overlap `group` and are ahead of this call, oldest first.
    func reservations(before group: JobGroup, among reservations: [Reservation]) -> [Reservation] {
        let position = reservations.first { $0.key == reservation }?.position ?? .max
        return reservations.filter { $0.position < position && $0.group.overlaps(group) }
            .sorted { $0.position < $1.position }
    }

    /// Records that this call lost a write conflict on `group`.
    mutating func recordConflict(_ group: JobGroup) { contested.add(group) }

    /// Records that this call skipped `group` because another call has reserved it.
    mutating func yield(_ group: JobGroup) {
        contested.add(group)
        hasYielded = true
    }
}

extension EtcdLeaseStore {
    var reservationRange: KeyRange { .all(under: keys.reservations, limit: 2_000) }

    /// Runs a call that may need retries, and releases its reservation however it ends.
    func withTurn<Answer>(
        _ label: @autoclosure @escaping () -> String,
        _ call: (inout Turn) async throws(StoreError) -> Answer
    ) async throws(StoreError) -> Answer {
        var turn = Turn(label: label)
        do throws(StoreError) {
            let response = try await call(&turn)
            await release(turn)
            return response
        } catch {
            await release(turn)
            throw error
        }
    }

    /// Waits before the next round: a short random backoff first, then in the queue if that fails.
    func wait(for turn: inout Turn) async throws(StoreError) {
        turn.rounds += 1
        let contested = exchange(&turn.contested, with: JobGroup())
        guard !contested.jobs.isEmpty, turn.rounds > 1 || turn.hasYielded else {
            return try await backOff(turn.rounds, turn.label())
        }
        try checkAttempts(turn.rounds, turn.label())
        let reservation = turn.reservation ?? keys.reservation(random.next())
        turn.reservation = reservation
        var steps: [KeyOperation] = [.put(reservation, Reservation.bytes(for: contested))]
        var first: (key: EtcdKey, since: MonotonicInstant)?  // The head of the queue ahead.
        while true {
            let entries = try await sendPreparation(steps + [.read(reservationRange)]).flatMap(
                \.entries
            )
            let ahead = turn.reservations(before: contested, among: entries.map(Reservation.init))
            // The wait ends when no call is ahead, or when another has deleted this reservation.
            guard let next = ahead.first, entries.contains(where: { $0.key == reservation }) else {
                return
            }
            let now = SystemClock.monotonic
            if first?.key != next.key { first = (next.key, now) }
            // A reservation that stays first for too long is presumed abandoned, and is deleted.
            let timeAsFirst: Duration = first?.since.duration(to: now) ?? .zero
            steps = timeAsFirst > settings.reservationTimeout ? [.delete(next.key)] : []
            // Poll less often further back in the queue, since all waiters load the same etcd.
            await Task.pause(for: .milliseconds(min(500, 2 + 10 * (ahead.count - 1))))
        }
    }

    /// Deletes the call's reservation; a leftover one delays others once, by `reservationTimeout`.
    private func release(_ turn: Turn) async {
        guard let reservation = turn.reservation, reachability.isReachable else { return }
        await bestEffort {
            try await gateway.transact(EtcdTransaction(success: [.delete(reservation)]))
        }
    }

    /// Deletes all reservations, to clear those that dead processes left on idle jobs.
    func deleteReservations() async throws(StoreError) {
        _ = try await sendPreparation([.deleteAll(.all(under: keys.reservations))])
    }
}

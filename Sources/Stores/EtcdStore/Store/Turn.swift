// A queue for calls that others keep being faster than.

internal import LockLease
internal import Platform
internal import Vocabulary

/// A call's place in the queue for some jobs: calls that come later leave those jobs alone.
///
/// Reservations only make etcd fair. What is written is safe by its conditions, whoever ignores
/// them.
struct Reservation: Equatable {
    /// So many jobs and keys of a group are enough to meet the calls that it meets.
    private static let limit = 200

    let key: EtcdKey
    /// The revision at which it was made.
    let place: Int64
    let group: JobGroup

    /// A value that makes no sense stands in nobody's way.
    init(_ entry: KeyEntry) {
        var reader = CompactReader(entry.value)
        let jobs = ifValid { try reader.texts() } ?? []
        let ledgerKeys = ifValid { try reader.texts() } ?? []
        key = entry.key
        place = entry.created
        group = JobGroup(jobs: Set(jobs.map { UID($0) }), ledgerKeys: Set(ledgerKeys))
    }

    static func bytes(for group: JobGroup) -> [UInt8] {
        var writer = CompactWriter()
        writer.put(each: Array(group.jobs.sorted().prefix(limit))) { $0.put($1.text) }
        // From the end: the keys of pools and quotas come behind those of steps.
        writer.put(each: Array(group.ledgerKeys.sorted().suffix(limit))) { $0.put($1) }
        return writer.bytes
    }
}

/// How one call stands with those that it races against.
struct Turn {
    /// The call, as an error names it.
    let what: () -> String
    fileprivate var rounds = 0
    fileprivate var reservation: EtcdKey?
    /// What of flows the last round has not written.
    fileprivate var contested = JobGroup()
    fileprivate var hasYielded = false

    /// Those of `reservations` that come before this call at `group`, the first first.
    func reservations(before group: JobGroup, among reservations: [Reservation]) -> [Reservation] {
        let place = reservations.first { $0.key == reservation }?.place ?? .max
        return reservations.filter { $0.place < place && $0.group.overlaps(group) }
            .sorted { $0.place < $1.place }
    }

    /// Notes that somebody else was faster at `group`.
    mutating func lose(_ group: JobGroup) { contested.add(group) }

    /// Notes that `group` was left to somebody's reservation.
    mutating func yield(_ group: JobGroup) {
        contested.add(group)
        hasYielded = true
    }
}

extension EtcdLeaseStore {
    var reservationRange: KeyRange { .all(under: keys.reservations, limit: 2_000) }

    /// Makes a call that may have to be decided anew, and gives its reservation back however it
    /// ends.
    func withTurn<Answer>(
        _ what: @autoclosure @escaping () -> String,
        _ call: (inout Turn) async throws(StoreError) -> Answer
    ) async throws(StoreError) -> Answer {
        var turn = Turn(what: what)
        do throws(StoreError) {
            let answer = try await call(&turn)
            await leave(turn)
            return answer
        } catch {
            await leave(turn)
            throw error
        }
    }

    /// Waits before the next round: for a moment, or in the queue once chance has not helped.
    func wait(for turn: inout Turn) async throws(StoreError) {
        turn.rounds += 1
        let contested = exchange(&turn.contested, with: JobGroup())
        guard !contested.jobs.isEmpty, turn.rounds > 1 || turn.hasYielded else {
            return try await rest(turn.rounds, turn.what())
        }
        try check(turn.rounds, turn.what())
        let reservation = turn.reservation ?? keys.reservation(random.next())
        turn.reservation = reservation
        var steps: [KeyOperation] = [.put(reservation, Reservation.bytes(for: contested))]
        var first: (key: EtcdKey, since: MonotonicInstant)?
        while true {
            let entries = try await sendAside(steps + [.read(reservationRange)]).flatMap(\.entries)
            let ahead = turn.reservations(before: contested, among: entries.map(Reservation.init))
            guard let next = ahead.first, entries.contains(where: { $0.key == reservation }) else {
                return
            }
            let now = SystemClock.monotonic
            if first?.key != next.key { first = (next.key, now) }
            let isDead =
                first.map { $0.since.duration(to: now) > settings.reservationPatience } == true
            steps = isDead ? [.delete(next.key)] : []
            // The further back, the less often: all who wait ask the same etcd.
            await Task.pause(for: .milliseconds(min(500, 2 + 10 * (ahead.count - 1))))
        }
    }

    /// A reservation that stays holds others up for ``EtcdSettings/reservationPatience``, once.
    private func leave(_ turn: Turn) async {
        guard let reservation = turn.reservation, ifSuccessful({ try reach.check() }) != nil else {
            return
        }
        await bestEffort {
            try await gateway.transact(EtcdTransaction(success: [.delete(reservation)]))
        }
    }

    /// Removes all reservations, since nobody meets a dead process's at jobs that no longer run.
    func forgetReservations() async throws(StoreError) {
        _ = try await sendAside([.deleteAll(.all(under: keys.reservations))])
    }
}

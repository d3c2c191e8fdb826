// One node's time as the courier: read, decide, commit, and only then send.

internal import CronEval
internal import Documents
internal import JobList
internal import LockLease
internal import Messages
internal import Operations
internal import Platform
internal import Sealing
internal import Vocabulary

/// Every commit replaces the courier's record by compare-and-set, and moves the place in the events
/// with it.
///
/// So each event counts once, an incident flips together with its messages, and a courier that was
/// taken for dead changes nothing any more.
struct Shift {
    /// Another node is the courier now.
    struct Relieved: Error {}

    let host: any CourierHost
    var alerts = AlertMachine()
    var outbox: Outbox
    /// Behind the last event that was taken in; `nil`: not known.
    var position: EventPosition?
    /// Until when all events were taken in.
    var readUntil: Instant
    var rules: RuleWatch
    private var patrol: Patrol
    private var record: [UInt8]?
    private var beats: [String: MonotonicInstant] = [:]
    private var hasFacts = false

    private init(_ host: any CourierHost, record: [UInt8]?, _ former: Value) {
        (self.host, self.record) = (host, record)
        (rules, patrol, outbox) = (
            RuleWatch(host: host), Patrol(host), Outbox(host, paces: former["paces"]?.object ?? [:])
        )
        position = former["commit"]?.integer.map {
            EventPosition(epoch: UInt32(clamping: former["epoch"]?.integer ?? 0), commit: $0)
        }
        readUntil = former["read"]?.instant ?? .epoch
    }

    /// `nil` while another living node is the courier, or this one has no session.
    static func begin(_ host: any CourierHost, after record: [UInt8]?) async throws -> Self? {
        let former = (try? JSON.parse(record ?? [])) ?? .null
        let living = try await host.store.sessions().filter { $0.isLive && !$0.isGone }.map(
            \.node.name.text
        )
        guard living.contains(host.name.text),
            former.text("node") == host.name.text || !living.contains(former.text("node"))
        else { return nil }
        var shift = Self(host, record: record, former)
        try await shift.commit()
        shift.alerts = AlertMachine(try await MessageLog(host.store).incidents(in: nil))
        try await shift.outbox.load()
        _ = await host.tailer.catchUp()
        return shift
    }

    /// Works until it is cancelled or relieved, or no channel is left.
    mutating func run() async throws {
        repeat {
            alerts.rules = try await rules.current()
            // What was decided before a failed read is committed all the same.
            do { try await look() } catch { host.log.debug("courier.blind", ["error": "\(error)"]) }
            let deliveries = outbox.step(alerts.rules, at: SystemClock.wall)
            for message in exchange(&outbox.unheard, with: []) { alerts.unheard(message) }
            outbox.writes += alerts.takeChanges().map { id, incident in
                incident.map { .put(MessageKeys.incidents + id, JSON.bytes($0.value)) }
                    ?? .remove(MessageKeys.incidents + id)
            }
            if !outbox.writes.isEmpty || isTime("record", every: .seconds(10)) {
                try await commit()
            }
            for delivery in deliveries { outbox.send(delivery, alerts.rules) }
            try await Task.sleep(for: .milliseconds(outbox.isSending || hasFacts ? 10 : 100))
        } while !alerts.rules.channels.isEmpty || !outbox.isEmpty
    }

    private mutating func look() async throws {
        if isTime("store", every: .milliseconds(90)) {
            if try await outbox.takeInbox() { try await refreshRules() }
            hasFacts = try await readEvents() || hasFacts
        }
        if isTime("patrol", every: .seconds(1)) {
            hasFacts = true
            try await patrol.look(&alerts, at: SystemClock.wall)
        }
        let now = SystemClock.wall
        guard exchange(&hasFacts, with: false), alerts.hasNews(at: now, offset: host.zones.offset)
        else { return }
        let messages = alerts.tell(
            at: now,
            silences: try await MessageLog(host.store).silences(at: now),
            offset: host.zones.offset
        )
        outbox.add(messages, alerts.rules)
        hasFacts = !messages.isEmpty
    }

    /// What the store has just said may go by an edit that gossip has not brought yet.
    mutating func refreshRules() async throws {
        _ = await host.tailer.catchUp()
        alerts.rules = try await rules.current()
    }

    private mutating func isTime(_ name: String, every interval: Duration) -> Bool {
        let now = SystemClock.monotonic
        if let next = beats[name], now < next { return false }
        beats[name] = now.advanced(by: interval)
        return true
    }

    /// Tries until the store has decided: what providers have answered meanwhile is known only
    /// here.
    private mutating func commit() async throws {
        let next = JSON.bytes([
            "node": .string(host.name.text), "turn": .string(RequestID.random.text),
            "read": .of(readUntil), "epoch": .of(position.map { Int($0.epoch) }),
            "commit": .of(position.map { Int($0.commit) }), "paces": .object(outbox.paces),
        ])
        let writes =
            [.expect(MessageKeys.courier, record), .put(MessageKeys.courier, next)]
            + exchange(&outbox.writes, with: [])
        while record != next {
            do throws(StoreError) {
                try await host.store.post(writes)
                record = next
            } catch {
                switch error {
                case .ledgerChanged:
                    // It may be this very commit, whose answer was lost.
                    guard try await host.store.ledger(MessageKeys.courier) == next else {
                        throw Relieved()
                    }
                    record = next
                case .unknown, .unavailable: try await Task.sleep(for: .milliseconds(500))
                case _:
                    host.log.error("courier.not-recorded", ["error": "\(error)"])
                    throw error
                }
            }
        }
    }
}

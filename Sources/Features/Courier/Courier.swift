// The one node at a time that opens incidents and sends messages.

package import CronEval
package import Gossip
package import JobList
package import LockLease
package import Messages
internal import Operations
package import Platform
package import Sealing
package import Vocabulary

/// What the courier needs of the node that it is part of.
package protocol CourierHost: Sendable {
    var name: NodeName { get }
    var store: any LeaseStore { get }
    var replica: Replica { get }
    var tailer: StoreTailer { get }
    var zones: ZoneCatalog { get }
    var log: DaemonLog { get }
    var vault: Vault { get }
    var members: [Member] { get }
    /// One try.
    func deliver(_ delivery: Delivery) async -> Attempt
    /// The last `limit` bytes that `run` has printed, as far as they can be had.
    func output(of run: RunRecord, limit: Int) async -> String
}

/// Takes over whenever the former courier's session has ended.
///
/// Without channels it only looks now and then for messages that are left, to refuse them.
package struct Courier {
    /// Between two looks for messages while there is no channel.
    private static let leftoverPause = Duration.seconds(5)

    private let host: any CourierHost

    package init(_ host: any CourierHost) { self.host = host }

    /// Works until it is cancelled.
    package func run() async {
        let host = host
        async let alarm: Void = StoreAlarm.run(host)
        var rules = RuleWatch(host: host)
        var candidacy = Candidacy()
        var nextLook = SystemClock.monotonic
        while !Task.isCancelled {
            do {
                let isCandidate = try await candidacy.holds(atRank: host.rank) {
                    isOwn(try await host.store.ledger(MessageKeys.courier))
                }
                if isCandidate, try await hasWork(&rules, nextLook: &nextLook) {
                    let record = try await host.store.ledger(MessageKeys.courier)
                    if var shift = try await Shift.begin(host, after: record) {
                        host.log.info("courier.began")
                        try await shift.run()
                    }
                }
            } catch { host.log.debug("courier.interrupted", ["error": "\(error)"]) }
            try? await Task.sleep(for: .milliseconds(500))
        }
        await alarm
    }

    private func isOwn(_ record: [UInt8]?) -> Bool {
        CourierRecord(record).node == host.name.text
    }

    /// Whether there is a channel, or a message that has outlived the last one.
    private func hasWork(
        _ rules: inout RuleWatch,
        nextLook: inout MonotonicInstant
    ) async throws -> Bool {
        guard try await rules.current().channels.isEmpty else { return true }
        guard SystemClock.monotonic >= nextLook else { return false }
        for prefix in [MessageKeys.inbox, MessageKeys.outbox] {
            let left = try await host.store.ledger(in: LedgerRange(under: prefix), limit: 1)
            // A copy of the list that is behind may only lack the channels.
            if !left.isEmpty, case .current = await host.tailer.catchUp() { return true }
        }
        nextLook = SystemClock.monotonic.advanced(by: Self.leftoverPause)
        return false
    }
}

extension CourierHost {
    /// Its place among the living nodes, by rendezvous hashing; a wrong clock comes last.
    var rank: Int {
        members.filter { $0.role == .node && $0.state == .alive }
            .map {
                (
                    $0.isClockOff ? 1 : 0, Hashing.digest(Array($0.name.text.utf8)).description,
                    $0.name
                )
            }
            .sorted { $0 < $1 }.firstIndex { $0.2 == name } ?? .max
    }
}

/// The rules about messages, read again when the list has moved.
struct RuleWatch {
    let host: any CourierHost
    var known: (rules: MessageRules, position: Position)?

    mutating func current() async throws -> MessageRules {
        let position = await host.replica.position()
        if let known, known.position == position { return known.rules }
        let rules = try await host.replica.messageRules(of: nil)
        known = (rules, position)
        return rules
    }
}

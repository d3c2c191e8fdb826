// Tracks which recipients have been notified of an incident, and which are next.
//
// A listener is one recipient, and the audience is all of them. A round is one wave of alerts, such
// as the first, an escalation or a reminder.

internal import Vocabulary

extension Incident {
    /// The size limit for recipient and policy names, about 1,300 mail addresses.
    ///
    /// An incident is stored as one value, which every change rewrites.
    package static let audienceBytes = 128 << 10

    /// The incident's approximate size in a commit, in bytes: a fixed estimate plus its audience.
    var size: Int {
        (codedReason == nil ? 1_000 : 3_000) + audienceSize
            + pendingListeners.reduce(0) { $0 + $1.size }
    }

    /// Whether messages must still be sent, regardless of current policies and silences.
    var hasPendingMessages: Bool { closed != nil || !pendingListeners.isEmpty }

    private var audienceSize: Int {
        listeners.reduce(0) { $0 + $1.size } + progress.keys.reduce(0) { $0 + Self.size(of: $1) }
    }

    private static func size(of policy: String) -> Int { policy.utf8.count + 50 }

    /// The ids that alerts to `address` would have in the last `count` rounds, newest first.
    package func alertIDs(to address: MessageAddress, count: Int) -> [String] {
        stride(from: rounds, to: 0, by: -1).prefix(count).map { round in
            Message(key: [id, "\(round)"], tenant: topic.tenant, to: address, .blank, at: since).id
        }
    }

    /// Starts a round of alerts, which queues each recipient of the `due` escalation levels once.
    mutating func beginRound(
        _ due: [(Policy, Range<Int>)],
        at now: Instant,
        addresses: (Policy.Level) -> [MessageAddress]
    ) {
        rounds += 1
        var capacity = Self.audienceBytes - audienceSize
        // Once one size has not fitted, the capacity stays negative and no later one fits.
        func reserve(_ size: Int) -> Bool {
            capacity -= size
            return capacity >= 0
        }
        let known = Set(listeners.map(\.address))
        var chosen: Set<MessageAddress> = []
        for (policy, levels) in due {
            guard progress[policy.name] != nil || reserve(Self.size(of: policy.name)) else {
                isAudienceFull = true
                continue
            }
            progress[policy.name] = Progress(levels: levels.upperBound, notifiedAt: now)
            for address in policy.levels[levels].flatMap(addresses)
            where chosen.insert(address).inserted {
                let listener = Listener(address: address, policy: policy.name, since: now)
                if known.contains(address) || reserve(listener.size) {
                    pendingListeners.append(listener)
                } else {
                    isAudienceFull = true
                }
            }
        }
    }

    /// Dequeues the next recipient to notify; all alerts come before any closing message.
    mutating func takeListener() -> (listener: Listener, isRecovery: Bool)? {
        guard pendingListeners.isEmpty else {
            let listener = pendingListeners.removeFirst()
            if !listeners.contains(where: { $0.address == listener.address }) {
                listeners.append(listener)
            }
            return (listener, false)
        }
        return closed == nil || listeners.isEmpty ? nil : (listeners.removeFirst(), true)
    }
}

// The state that the notifier stores for its successor and for health checks.

internal import Documents
package import Fields
package import LockLease
package import Vocabulary

/// The stored state of the notifier, the one node that sends alerts ("courier" in logs and codes).
package struct NotifierRecord: Sendable {
    /// How far the notifier has processed the events.
    package struct Checkpoint: Equatable, Sendable {
        /// The position after the last processed event; `nil` if unknown.
        package var position: EventPosition?
        /// The time up to which all events were processed.
        package var readUntil: Instant

        package init(position: EventPosition?, readUntil: Instant) {
            self.position = position
            self.readUntil = readUntil
        }
    }

    /// The record's age at which the notifier counts as stalled; a working one writes every 10 s.
    package static let stallTimeout = Duration.seconds(30)
    /// How long a failure is shown to the tenant that it affected.
    private static let tenantFailureLifetime = Duration.seconds(3_600)
    private static let tenantFailureLimit = 20
    /// How long a node's failure on a channel counts against handing it the notifier role.
    private static let hostFailureLifetime = Duration.seconds(6 * 3_600)
    /// The most channels with recorded errors, in total and for one tenant.
    private static let hostFailureLimit = 100
    private static let hostFailuresPerTenant = 10
    /// Parses stored failure messages, including the wording of earlier releases.
    private static let failureSentences = StoredSentences(
        of: Reasons.notifierFailures,
        formerly: [
            "incident-refused":
                "the store refuses an incident of {size}; another courier may tell it again",
            "patrol-fails": "the courier could not look for late starts and dead nodes: {error}",
        ]
    )

    package var node = ""
    package var checkpoint = Checkpoint(position: nil, readUntil: .epoch)
    /// The state of each channel's rate limiter, so that the next notifier keeps to the limits.
    package var sendRates: [String: Value] = [:]
    /// When the notifier last read the store and then committed; release 0.2.0 does not set it.
    package var lastActive: Instant?
    /// When a notifier last found that the store had removed unread events.
    package var lostEventsAt: Instant?
    /// When each node last gave up the notifier role, by node name; only recent times are kept.
    package var handOvers: [String: Instant] = [:]
    /// When each node failed on a channel because of its own host, keyed by the channel's hash.
    private var hostFailures: [String: [String: Instant]] = [:]
    /// Each tenant's `NotifierFailure`, left undecoded to keep the fields of other releases.
    private var tenantFailures: [String: Value] = [:]
    /// A random value that makes each write of this record unique.
    private var nonce = ""

    private init() {}

    /// Decodes a stored record; `nil` or invalid bytes give an empty record.
    package init(_ bytes: [UInt8]?) {
        self.init(lenient: JSON.parseIfValid(bytes ?? []) ?? .null)
    }

    package func bytes(nonce: String) -> [UInt8] {
        JSON.bytes(modified(self) { $0.nonce = nonce }.encoded)
    }

    /// Records a failure for `tenant`, evicting the oldest one if there are too many.
    package mutating func record(failure what: Reason, in tenant: String, at now: Instant) {
        tenantFailures[tenant] = NotifierFailure(what: what.text, time: now).encoded
        guard tenantFailures.count > Self.tenantFailureLimit,
            let oldest = tenantFailures.mapValues(NotifierFailure.init(lenient:))
                .min(by: { $0.value.time < $1.value.time })
        else { return }
        tenantFailures[oldest.key] = nil
    }

    /// Records that ``node`` could not send to `channel` for a reason local to its machine.
    package mutating func recordHostFailure(at channel: ObjectKey, at now: Instant) {
        hostFailures = hostFailures.mapValues {
            $0.filter { $1.duration(to: now) < Self.hostFailureLifetime }
        }.filter {
            !$1.isEmpty
        }
        let key = Self.key(of: channel)
        guard hostFailures[key] != nil || hasCapacity(for: channel) else { return }
        hostFailures[key, default: [:]][node] = now
    }

    package mutating func clearHostFailures(at channel: ObjectKey) {
        hostFailures[Self.key(of: channel)] = nil
    }

    /// Whether `node` is known to fail on `channel`; `true` if no more channels can be recorded.
    package func hasHostFailure(_ node: NodeName, at channel: ObjectKey, at now: Instant) -> Bool {
        guard let nodes = hostFailures[Self.key(of: channel)] else {
            return !hasCapacity(for: channel)
        }
        guard let failedAt = nodes[node.text] else { return false }
        return failedAt.duration(to: now) < Self.hostFailureLifetime
    }

    /// Whether earlier notifiers failed on `channel` because of their hosts, but this one has not.
    package func hasFailedOnlyElsewhere(at channel: ObjectKey, at now: Instant) -> Bool {
        hostFailures[Self.key(of: channel)] != nil
            && !hasHostFailure(NodeName(node), at: channel, at: now)
    }

    private func hasCapacity(for channel: ObjectKey) -> Bool {
        let tenant = Self.prefix(of: channel.tenant)
        return hostFailures.count < Self.hostFailureLimit
            && hostFailures.keys.count { $0.hasPrefix(tenant) } < Self.hostFailuresPerTenant
    }

    private static func key(of channel: ObjectKey) -> String {
        prefix(of: channel.tenant) + String(StableHash.of(channel.name), radix: 36)
    }

    /// A tenant's key prefix, which is a hash so that the name does not outlive the tenant.
    private static func prefix(of tenant: String) -> String {
        String(StableHash.of(tenant), radix: 36) + "."
    }

    /// Removes the failure of `tenant` from a stored record, leaving the rest unchanged.
    static func forgetting(_ tenant: String, in stored: Value) -> Value {
        var tenantFailures = Self(lenient: stored).tenantFailures
        guard tenantFailures.removeValue(forKey: tenant) != nil else { return stored }
        return stored.with([name(of: \.tenantFailures): .object(tenantFailures)])
    }

    /// The message that events were lost, until the loss is acknowledged.
    package var eventLoss: Reason? { lostEventsAt.map { Reasons.notifier.eventsLost($0) } }

    /// The notifier's current problems: a stall, and each tenant's failure in the last hour.
    ///
    /// `since` is when the cluster began to need a notifier; inactivity before then is no stall.
    package func incidents(since: Instant, at now: Instant) -> [NotifierIncident] {
        let recent = tenantFailures.mapValues(NotifierFailure.init(lenient:))
            .filter { $1.time.duration(to: now) < Self.tenantFailureLifetime }
        let ofTenants = recent.sorted { $0.key < $1.key }.map { tenant, failure in
            NotifierIncident(
                tenant: tenant,
                what: Self.failureSentences.reason(parsing: failure.what),
                hint: "rota message list --tenant \(tenant)"
            )
        }
        let lastSign = max(lastActive ?? since, since)
        // A notifier of 0.2.0 sets `node` but not `lastActive`, so its stall cannot be detected.
        if lastActive == nil, !node.isEmpty { return ofTenants }
        guard lastSign.duration(to: now) > Self.stallTimeout else { return ofTenants }
        let stall = Reasons.notifier.notifierStalled(Instant(unixSeconds: lastSign.unixSeconds))
        let hint = "journalctl -u rota-node -g courier" + (node.isEmpty ? "" : ", on \(node)")
        return [NotifierIncident(tenant: nil, what: stall, hint: hint)] + ofTenants
    }
}

extension NotifierRecord: Document {
    package static let blank = Self()

    /// The stored fields; the etcd store reads `commit` and `epoch` before compacting.
    package static let table = FieldTable<Self>(
        [
            Field(stored: "node", \.node, .anyText),
            Field(stored: "turn", \.nonce, .anyText),
            Field(stored: "read", \.checkpoint.readUntil, .instant),
            Field(stored: "commit", \.commit, .anyInteger),
            Field(stored: "epoch", \.epoch, .anyInteger),
            Field(stored: "paces", \.sendRates, entries),
            Field(stored: "worked", \.lastActive, .instant),
            Field(stored: "omissions", \.tenantFailures, entries),
        ].map(\.alwaysEncoded),
        [
            Field(stored: "left", \.handOvers, times),
            Field(stored: "faults", \.hostFailures, .map(of: times, count: .max)),
            Field(stored: "lost", \.lostEventsAt, .instant),
        ]
    )

    private static let times = Format<[String: Instant]>.map(of: .instant, count: .max)
    private static let entries = Format.map(of: .data, count: .max)

    /// The position's commit; setting it creates the position, so it is decoded before ``epoch``.
    private var commit: Int? {
        get { checkpoint.position.map { Int($0.commit) } }
        set { checkpoint.position = newValue.map { EventPosition(epoch: 0, commit: Int64($0)) } }
    }

    /// The position's epoch, which rises with each restore of the store.
    private var epoch: Int? {
        get { checkpoint.position.map { Int($0.epoch) } }
        set {
            checkpoint.position = checkpoint.position.map {
                EventPosition(epoch: UInt32(clamping: newValue ?? 0), commit: $0.commit)
            }
        }
    }
}

/// A tenant's latest notifier failure.
private struct NotifierFailure: Document {
    var what = ""
    var time = Instant.epoch

    static let blank = Self()

    static let table = FieldTable<Self>([
        Field(stored: "what", \.what, .anyText).alwaysEncoded,
        Field(stored: "at", \.time, .instant).alwaysEncoded,
    ])
}

/// A problem that keeps alerts or messages from being delivered.
package struct NotifierIncident: Equatable, Sendable {
    /// The affected tenant; `nil` if all are affected.
    package let tenant: String?
    package let what: Reason
    /// The command to suggest.
    package let hint: String

    package init(tenant: String?, what: Reason, hint: String) {
        self.tenant = tenant
        self.what = what
        self.hint = hint
    }
}

extension MessageService {
    /// The notifier's problems that affect `tenant`, or any tenant if it is `nil`.
    ///
    /// A stall is inferred from the record's age, since a notifier that cannot commit cannot report
    /// it. `nodesSince` is the time since which some node has been alive, if one is.
    package func notifierIncidents(
        of tenant: String?,
        nodesSince: Instant? = nil
    ) async throws -> [NotifierIncident] {
        let channels = try await editor.replica.page(of: .channel, in: nil, after: nil, limit: 1)
        let record = NotifierRecord(try await ledger.bytes(MessageKeys.notifier))
        // Without a channel, only a notifier after 0.2.0 runs, and it has set `lastActive`.
        let needed = [channels.first?.createdAt, nodesSince].compactMap(\.self).max()
        guard let needed, channels.first != nil || record.lastActive != nil else { return [] }
        return record.incidents(since: needed, at: clock.now)
            .filter { tenant == nil || $0.tenant == nil || $0.tenant == tenant }
    }
}

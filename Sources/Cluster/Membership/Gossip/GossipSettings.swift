// A peer's gossip settings, which are validated together at startup.

package import Gossip
internal import Platform
package import Sealing
package import Vocabulary

/// How one peer takes part in gossip.
package struct GossipSettings: Sendable {
    private static let tagLimit = 32
    private static let tagByteLimit = 480

    package var name: NodeName
    package var role: MemberRole
    /// Where to listen, for datagrams and streams, as `127.0.0.1:7946`; port 0 takes a free one.
    package var bindAddress = "127.0.0.1:7946"
    /// The numeric address to advertise instead of `bindAddress`; port 0 means the bound port.
    package var advertise: String?
    /// Where this peer serves HTTP, `host:port`; empty if it does not.
    package var httpAddress = ""
    /// The `host:port` of some other members, numeric or by name; one live seed is enough.
    package var seeds: [String] = []
    /// The cluster's shared key; required unless gossip is bound to loopback.
    package var key: SecretKey?
    /// Instead of `key` and `clusterID`: a set of keys that may change while gossip runs.
    package var keys: GossipKeys?
    /// Peers of different clusters cannot read each other, whatever their keys.
    package var clusterID: String
    package var tags: [String: String] = [:]
    /// The release of this software, for display.
    package var release = ""
    /// The release of its time zone data, such as `2026a`.
    package var zoneData = ""
    /// The file with the boot epoch, which orders this peer's restarts.
    package var bootEpochFile: String
    /// The file with the last known members' addresses, used as seeds at the next start.
    package var membersFile: String
    package var tuning = GossipTuning()
    /// The intervals at which the local job list is checked for damage and compared with peers.
    package var upkeep = UpkeepTuning()

    package init(
        name: NodeName,
        role: MemberRole,
        clusterID: String,
        bootEpochFile: String,
        membersFile: String
    ) {
        self.name = name
        self.role = role
        self.clusterID = clusterID
        self.bootEpochFile = bootEpochFile
        self.membersFile = membersFile
    }

    /// Settings whose files lie in the member's own folder.
    package init(name: NodeName, role: MemberRole, keys: GossipKeys, folder: String) {
        self.init(
            name: name,
            role: role,
            clusterID: keys.ring.clusterID,
            bootEpochFile: "\(folder)/boot-epoch",
            membersFile: "\(folder)/members"
        )
        self.keys = keys
    }

    /// Whether `tags` are within gossip's limits on count and size.
    package static func canCarry(_ tags: [String: String]) -> Bool {
        tags.count <= tagLimit && size(of: tags) <= tagByteLimit
    }

    private static func size(of tags: [String: String]) -> Int {
        tags.reduce(0) { $0 + $1.key.utf8.count + $1.value.utf8.count }
    }

    /// Everything that is wrong, as sentences; empty if gossip can start.
    package var errors: [String] {
        var errors: [String] = []
        if name.text.isEmpty || name.text.utf8.count > 127 {
            errors.append("name: '\(name)' must be 1 to 127 bytes long")
        }
        if clusterID.isEmpty { errors.append("cluster: the name is missing. Specify one") }
        if !Self.canCarry(tags) {
            errors.append(
                "tags: there are \(tags.count), totalling \(Self.size(of: tags)) bytes; the limit "
                    + "is \(Self.tagLimit) tags and \(Self.tagByteLimit) bytes"
            )
        }
        guard let bind = SocketAddress(bindAddress) else {
            return errors + [
                "gossip address: '\(bindAddress)' is not an IP address and port. Use one such as "
                    + "127.0.0.1:7946"
            ]
        }
        if key == nil, keys?.isSecret != true, !bind.isLoopback {
            errors.append(
                "gossip key: there is none, and \(bindAddress) can be reached from other machines. "
                    + "Give the cluster's key, or listen at 127.0.0.1"
            )
        }
        if let advertise {
            errors += Self.errors(ofAdvertised: advertise, bound: bind)
        } else if bind.isWildcard {
            errors.append(
                """
                advertised address: other members cannot connect to \(bindAddress). Set --advertise
                """
            )
        }
        for seed in seeds where SocketAddress.split(seed) == nil {
            errors.append("seed: '\(seed)' is not host:port")
        }
        let isLoopbackOnly = (advertise.flatMap { SocketAddress($0) } ?? bind).isLoopback
        let remoteSeed = seeds.first { SocketAddress($0)?.isLoopback == false }
        if isLoopbackOnly, let remoteSeed {
            errors.append(
                "gossip address: only this machine can reach \(advertise ?? bindAddress), but "
                    + "\(remoteSeed) is another machine. Listen on an address that it can reach"
            )
        }
        return errors
    }

    private static func errors(ofAdvertised text: String, bound bind: SocketAddress) -> [String] {
        guard let address = SocketAddress(text), !address.isWildcard else {
            return [
                "advertised address: '\(text)' is not an address that other members can connect to"
            ]
        }
        let advertisesLocal = address.isLoopback || address.isLinkLocal
        let bindsLocal = bind.isLoopback || bind.isLinkLocal
        guard advertisesLocal, !bindsLocal else { return [] }
        return [
            "advertised address: '\(text)' is a loopback or link-local address. Use one that other "
                + "members can reach"
        ]
    }
}

/// Why gossip could not start.
package enum GossipError: Error, Equatable, Sendable, CustomStringConvertible {
    case settings([String])
    case system(String)

    package var description: String {
        switch self {
        case .settings(let errors): errors.joined(separator: "\n")
        case .system(let text): text
        }
    }
}

/// An update for the driver's owner, delivered on gossip's thread; handle it quickly.
package enum GossipUpdate: Equatable, Sendable {
    /// All known members including this peer, sorted by name.
    case members([Member])
    case signal(Signal, from: NodeName)
}

/// Counts of the packets and streams that gossip has rejected since startup.
package struct GossipCounters: Equatable, Sendable {
    /// Packets and streams under another key or of another cluster, or damaged.
    package var refused = 0
    /// The part of `refused` that used a key which one side does not have.
    package var unknownKeys = 0
    /// Packets seen before.
    package var replayed = 0
    /// Packets and streams that were decrypted but could not be parsed.
    package var malformed = 0
}

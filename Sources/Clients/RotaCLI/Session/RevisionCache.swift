internal import ClusterAccess
internal import Vocabulary

/// Caches the revision of this user's last change for a minute, per cluster and tenant.
///
/// It is sent as `Rota-Min-Revision`, so that a lagging master catches up and users read their own
/// writes. Cache errors never fail a command; a response may be stale.
package struct RevisionCache: Sendable {
    /// The number of hash values, which is too small to identify a token.
    private static let tokenHashCount: UInt64 = 65_536
    private static let lifetime = Duration.seconds(60)

    private let path: String
    private let key: String
    /// A short hash of the token, which detects a new cluster at the same address.
    private let tokenHash: Value
    private let system: CommandEnvironment

    init(settings: Settings, system: CommandEnvironment) {
        self.system = system
        path = system.folders.state + "/revisions.json"
        key = settings.cluster.key
        let token = ifAvailable { try settings.token.get() } ?? ""
        tokenHash = .integer(Int64(StableHash.of(token) % Self.tokenHashCount))
    }

    /// Returns the revision cached within the last minute, unless the token has changed since.
    func recall() -> String? {
        guard let entry = entries()[key], let text = entry["revision"]?.string,
            Revision(text) != nil, entry["token"].isNil(or: tokenHash)
        else { return nil }
        return text
    }

    func remember(_ revision: String) {
        var entries = entries()
        entries[key] = [
            "revision": .string(revision), "at": .string(system.clock.now.description),
            "token": tokenHash,
        ]
        bestEffort { try system.files.write(path, Wire.bytes(.object(entries)), mode: 0o600) }
    }

    /// Clears the revisions of all tenants at `url`, which a different cluster may now serve.
    func forget(at url: String) {
        let kept = entries().filter { !$0.key.hasSuffix("@" + url) }
        bestEffort { try system.files.write(path, Wire.bytes(.object(kept)), mode: 0o600) }
    }

    /// Returns the entries that have not expired.
    private func entries() -> [String: Value] {
        guard let bytes = ifAvailable({ try system.files.read(path) }),
            let members = Wire.value(bytes)?.object
        else { return [:] }
        let now = system.clock.now
        return members.filter { entry in
            guard let at = entry.value["at"]?.instant else { return false }
            return at <= now && at.duration(to: now) <= Self.lifetime
        }
    }
}

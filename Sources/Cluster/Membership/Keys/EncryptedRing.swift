internal import Documents
package import Sealing
package import Vocabulary

/// The stored form of a key ring: the body of the `keyring` object.
///
/// The ring is encrypted with a one-time key, and that key is encrypted for each member's public
/// key. The keys' non-secret metadata is stored alongside in plaintext.
package struct EncryptedRing: Equatable, Sendable {
    /// The non-secret metadata of a key.
    package struct Label: Equatable, Sendable {
        package let id: KeyID
        package let fingerprint: String
        package let addedAt: Instant
        package let author: String
    }

    fileprivate struct WrappedKey: Equatable, Sendable {
        let identity: PublicIdentity
        let box: [UInt8]
    }

    package static let key = ObjectKey(tenant: "system", kind: .keyring, name: "gossip")

    package let version: Int64
    /// The id of the active key, which encrypts.
    package let used: KeyID
    /// The cluster's fingerprint.
    package let cluster: String
    package let labels: [Label]
    private let encrypted: [UInt8]
    private let wrappedKeys: [NodeName: WrappedKey]

    package init(_ ring: KeyRing, to recipients: [NodeName: PublicIdentity]) {
        version = ring.version
        used = ring.used
        cluster = ring.clusterFingerprint
        labels = ring.entries.map {
            Label(
                id: $0.id,
                fingerprint: $0.key.fingerprint,
                addedAt: $0.addedAt,
                author: $0.author
            )
        }
        let oneTimeKey = SecretKey.random()
        let additionalData = Self.additionalData(version, cluster)
        encrypted = Sealer.box(Array(ring.text.utf8), additional: additionalData, key: oneTimeKey)
        wrappedKeys = recipients.compactMapValues { identity in
            identity.seal(Array(oneTimeKey.base64.utf8)).map {
                WrappedKey(identity: identity, box: $0)
            }
        }
    }

    package var recipients: [NodeName: PublicIdentity] { wrappedKeys.mapValues(\.identity) }

    /// Decrypts the ring as the member `name`.
    ///
    /// - Returns: `nil` if it was not encrypted for that identity.
    package func decrypted(
        by identity: Identity,
        of name: NodeName
    ) throws(KeyRingError) -> KeyRing? {
        guard let wrapped = wrappedKeys[name], wrapped.identity == identity.publicKey else {
            return nil
        }
        let additionalData = Self.additionalData(version, cluster)
        guard let text = identity.open(wrapped.box),
            let oneTimeKey = ifValid({
                try SecretKey(base64: String(decoding: text, as: UTF8.self))
            }),
            let plain = Sealer.unbox(encrypted, additional: additionalData, key: oneTimeKey)
        else { throw .unreadable("the key ring in the store is damaged") }
        let ring = try KeyRing(text: String(decoding: plain, as: UTF8.self))
        guard ring.version == version, ring.clusterFingerprint == cluster else {
            throw .unreadable("the key ring in the store does not match its metadata")
        }
        return ring
    }

    private static func additionalData(_ version: Int64, _ cluster: String) -> [UInt8] {
        Array("rota ring \(version) \(cluster)".utf8)
    }

    // JSON encoding, in which `sealed` holds `encrypted` and `letters` holds `wrappedKeys`.

    private enum Key: String { case version, use, cluster, keys, sealed, letters }

    package var body: [UInt8] {
        let boxes = wrappedKeys.map { ($0.text, $1.value) }
        let body: KeyedMapping<Key> = [
            .version: .integer(version), .use: .integer(Int64(used.rawValue)),
            .cluster: .string(cluster), .keys: .array(labels.map(\.value)),
            .sealed: .string(Base64.text(encrypted)),
            .letters: .object(Dictionary(uniqueKeysWithValues: boxes)),
        ]
        return JSON.bytes(body.value)
    }

    package init(body: [UInt8]) throws(KeyRingError) {
        let body = KeyedMapping<Key>(JSON.parseIfValid(body) ?? .null)
        guard let version = body[.version]?.integer,
            let used = body[.use]?.integer.flatMap(UInt8.init(exactly:)),
            let cluster = body[.cluster]?.string,
            let encrypted = body[.sealed]?.string.flatMap(Base64.bytes)
        else {
            throw .unreadable(
                """
                the key ring in the store has an unknown format; run the same release on all members
                """
            )
        }
        self.version = version
        self.used = KeyID(used)
        self.cluster = cluster
        self.encrypted = encrypted
        labels = (body[.keys]?.array ?? []).compactMap { Label($0) }
        var wrappedKeys: [NodeName: WrappedKey] = [:]
        for (name, wrapped) in body[.letters]?.object ?? [:] {
            wrappedKeys[NodeName(name)] = WrappedKey(wrapped)
        }
        self.wrappedKeys = wrappedKeys
    }
}

extension EncryptedRing.Label {
    private enum Key: String { case id, fingerprint, added, by }

    fileprivate var value: Value {
        let label: KeyedMapping<Key> = [
            .id: .integer(Int64(id.rawValue)), .fingerprint: .string(fingerprint),
            .added: .integer(addedAt.unixMilliseconds), .by: .string(author),
        ]
        return label.value
    }

    fileprivate init?(_ value: Value) {
        let label = KeyedMapping<Key>(value)
        guard let id = label[.id]?.integer.flatMap(UInt8.init(exactly:)) else { return nil }
        self.init(
            id: KeyID(id),
            fingerprint: label.text(.fingerprint),
            addedAt: Instant(unixMilliseconds: label[.added]?.integer ?? 0),
            author: label.text(.by)
        )
    }
}

extension EncryptedRing.WrappedKey {
    private enum Key: String { case identity, box }

    fileprivate var value: Value {
        let wrapped: KeyedMapping<Key> = [
            .identity: .string(identity.base64), .box: .string(Base64.text(box)),
        ]
        return wrapped.value
    }

    fileprivate init?(_ value: Value) {
        let wrapped = KeyedMapping<Key>(value)
        guard let identity = wrapped[.identity]?.string.flatMap(PublicIdentity.init(base64:)),
            let box = wrapped[.box]?.string.flatMap(Base64.bytes)
        else { return nil }
        self.init(identity: identity, box: box)
    }
}

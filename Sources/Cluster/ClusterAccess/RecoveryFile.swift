internal import Documents
package import Sealing
internal import Vocabulary

/// The one file that an operator keeps in order to recover from a disaster.
///
/// It has a private key for which all later cluster keys are encrypted, and what else a new master
/// needs. Members know only the public half, so the file stays valid through any rotation.
package struct RecoveryFile: Sendable {
    private enum Key: String {
        case format = "rota_recovery"
        case secret, keys, store, authority
        case authorityKey = "authority_key"
        case logsInStore = "logs_in_store"
        case storeFiles = "store_files"
    }

    package static let byteLimit = 8 << 20

    package let identity: Identity
    /// The text of the cluster's key file when this file was created.
    package let keys: String
    package var storeURL: String
    /// The contents in Base64 of the files that the URL names, by their options.
    package var storeFiles: [String: String] = [:]
    /// The certificates that members trust and the key that issues theirs, in PEM.
    package var authority: (certificate: String, key: String)?
    package var keepsLogsInStore = false

    /// Creates a file with a new private key.
    package init(keys: String, storeURL: String) {
        identity = .random()
        self.keys = keys
        self.storeURL = storeURL
    }

    /// Parses ``bytes``, also after an editor or a password manager has reformatted them.
    package init?(_ bytes: [UInt8]) {
        let value = ifValid {
            try JSON.parse(Array(TextFileDecoder.read(bytes).filter { !$0.isNewline }.utf8))
        }
        let fields = KeyedMapping<Key>(value ?? .null)
        guard fields[.format]?.integer == 1,
            let secret = ifValid({ try SecretKey(base64: fields.text(.secret)) }),
            let keys = fields[.keys]?.string, let storeURL = fields[.store]?.string
        else { return nil }
        identity = Identity(secret: secret)
        self.keys = keys
        self.storeURL = storeURL
        if let certificate = fields[.authority]?.string, let key = fields[.authorityKey]?.string {
            authority = (certificate, key)
        }
        keepsLogsInStore = fields[.logsInStore] == true
        storeFiles = fields[.storeFiles]?.object?.compactMapValues(\.string) ?? [:]
    }

    package var bytes: [UInt8] {
        let fields: KeyedMapping<Key> = [
            .format: 1, .secret: .string(identity.secretBase64), .keys: .string(keys),
            .store: .string(storeURL), .logsInStore: .bool(keepsLogsInStore),
            .storeFiles: storeFiles.isEmpty ? nil : .object(storeFiles.mapValues(Value.string)),
            .authority: authority.map { .string($0.certificate) },
            .authorityKey: authority.map { .string($0.key) },
        ]
        return JSON.bytes(fields.value) + [0x0A]
    }

    /// The name under which the file is created, and by which messages refer to it.
    package var name: String { Self.name(for: identity.publicKey) }

    /// The name of the file that has the private half of `identity`.
    package static func name(for identity: PublicIdentity) -> String {
        "recovery-\(Hashing.digest(Array(identity.base64.utf8)).description.prefix(8)).key"
    }

    /// Encrypts the text of a key file so that only the file of `identity` can decrypt it.
    package static func encrypt(_ keys: String, for identity: PublicIdentity) -> String? {
        identity.seal(Array(keys.utf8)).map { Base64.text($0) }
    }

    /// Reverses ``encrypt(_:for:)``; returns `nil` if the text is for another file.
    package func decrypt(_ text: String) -> String? {
        Base64.bytes(text).flatMap(identity.open).map { String(decoding: $0, as: UTF8.self) }
    }
}

// The plaintext handshake that opens a stream, and the keys derived from it.

internal import Sealing

/// The first 48 bytes that each side sends, client first.
///
/// The layout is `Sg`, one byte each for version, status and key id, 3 zeros, 8 bytes of cluster
/// and 32 of ephemeral key. A server that refuses gives the reason in its status, with its own
/// cluster and key, in no more bytes than it received.
struct StreamHandshake: Equatable {
    enum Status: UInt8 {
        case welcome = 0
        case otherCluster = 1
        case unknownKey = 2
    }

    static let length = 48
    private static let magic: [UInt8] = [0x53, 0x67, 2]  // "Sg", and version 2

    var status = Status.welcome
    let key: KeyID
    /// The fingerprint of the sender's cluster.
    let cluster: UInt64
    let ephemeral: [UInt8]
}

extension StreamHandshake {
    /// A refusal by a peer of `cluster` whose key in use is `key`.
    static func refusal(_ status: Status, key: KeyID, cluster: UInt64) -> Self {
        let nothing = [UInt8](repeating: 0, count: EphemeralKey.length)
        return Self(status: status, key: key, cluster: cluster, ephemeral: nothing)
    }

    /// - Returns: `nil` if `bytes`, which may be arbitrary, are not a handshake.
    init?(_ bytes: [UInt8]) {
        guard bytes.count == Self.length, bytes.starts(with: Self.magic),
            let status = Status(rawValue: bytes[3]), bytes[5..<8].allSatisfy({ $0 == 0 })
        else { return nil }
        self.status = status
        key = KeyID(bytes[4])
        cluster = bytes[8..<16].reduce(0) { $0 << 8 | UInt64($1) }
        ephemeral = Array(bytes[16...])
    }

    var bytes: [UInt8] {
        let clusterBytes = (0..<8).map {
            UInt8(truncatingIfNeeded: cluster >> (56 - 8 * UInt64($0)))
        }
        return Self.magic + [status.rawValue, key.rawValue, 0, 0, 0] + clusterBytes + ephemeral
    }

    /// The cluster's fingerprint in hexadecimal, for display.
    var clusterFingerprint: String {
        let digits = String(cluster, radix: 16)
        return String(repeating: "0", count: 16 - digits.count) + digits
    }
}

/// The keys of one stream's two directions.
///
/// They derive from both handshakes, the ephemeral shared secret and a cluster key. So reading or
/// writing requires that key, handshakes cannot be altered, streams cannot be replayed, and a
/// cluster key that leaks later decrypts no recorded stream.
struct StreamKeys {
    let fromClient: SecretKey
    let fromServer: SecretKey

    /// Derives both keys; `secret` is the shared secret of the two ephemeral keys.
    init(
        _ key: GossipKeys.Derived,
        clusterID: [UInt8],
        client: StreamHandshake,
        server: StreamHandshake,
        secret: [UInt8]
    ) {
        let transcript = client.bytes + server.bytes + secret + clusterID
        guard let root = SecretKey(bytes: Hashing.keyedHash(transcript, with: key.streams)) else {
            preconditionFailure("BLAKE2b-256 has 32 bytes")
        }
        fromClient = Hashing.derive(root, purpose: "client")
        fromServer = Hashing.derive(root, purpose: "server")
    }
}

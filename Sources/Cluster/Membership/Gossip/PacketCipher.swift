internal import Sealing

/// Encrypts and decrypts packets, which requires one of the cluster's keys.
///
/// A packet is the letters `SG`, a version byte, a key id byte, the session and the counter (8
/// bytes each), and the ciphertext. The header and the cluster's id are the additional
/// authenticated data. The nonce is session, counter and zeros. It never repeats, since a session
/// is 64 random bits per process and its counter only grows.
struct PacketCipher {
    enum Rejection: Equatable {
        /// Not a gossip packet, from another cluster, or damaged.
        case foreign
        case replayed
        /// Its key is not in the ring; no other key is tried.
        case unknownKey(KeyID)
    }

    enum Decryption: Equatable {
        /// The plaintext, and the key that encrypted it.
        case packet([UInt8], under: KeyID)
        case refused(Rejection)
    }

    static let headerLength = 20
    /// The number of bytes that encryption adds to a packet.
    static let overhead = headerLength + Sealer.tagLength
    static let maxLength = 1_500
    private static let magic: [UInt8] = [0x53, 0x47, 1]
    private static let keyOffset = 3
    private static let sessionOffset = 4
    private static let counterOffset = 12

    private let keys: GossipKeys
    private let session: UInt64
    private var counter: UInt64 = 0
    private var windows = ReplayWindows()
    // Buffers that are reused for each packet, to avoid allocations.
    private var header: [UInt8]
    private var nonce = [UInt8](repeating: 0, count: Sealer.nonceLength)
    private var additional: [UInt8]

    init(keys: GossipKeys, session: UInt64 = SecureRandom.seed()) {
        self.keys = keys
        self.session = session
        header = Self.magic + [UInt8](repeating: 0, count: Self.headerLength - Self.magic.count)
        additional = header + keys.clusterID
    }

    /// Encrypts `plain` with the active key.
    mutating func encrypt(_ plain: [UInt8]) -> [UInt8] {
        let key = keys.view.used
        counter += 1
        header[Self.keyOffset] = key.id.rawValue
        write(session, at: Self.sessionOffset)
        write(counter, at: Self.counterOffset)
        prepareNonceAndAdditionalData(header[...])
        return Sealer.seal(
            plain,
            after: header,
            nonce: nonce,
            additional: additional,
            key: key.packets
        )
    }

    /// Authenticates and decrypts a packet; safe for arbitrary input.
    mutating func decrypt(_ packet: [UInt8]) -> Decryption {
        guard packet.count >= Self.overhead, packet.starts(with: Self.magic) else {
            return .refused(.foreign)
        }
        let id = KeyID(packet[Self.keyOffset])
        guard let key = keys.view[id] else { return .refused(.unknownKey(id)) }
        prepareNonceAndAdditionalData(packet[..<Self.headerLength])
        let opened = Sealer.open(
            packet[Self.headerLength...],
            nonce: nonce,
            additional: additional,
            key: key.packets
        )
        guard let plain = opened else { return .refused(.foreign) }
        // Check for replays only after authentication, so forged packets cannot move a window.
        let sender = Self.session(of: packet)  // This process's own packets count as replays.
        let count = Self.number(packet[Self.counterOffset..<Self.headerLength])
        guard sender != session, windows.accept(count, of: sender) else {
            return .refused(.replayed)
        }
        return .packet(plain, under: id)
    }

    /// The session of the process that sent `packet`, which must have been decrypted.
    static func session(of packet: [UInt8]) -> UInt64 {
        number(packet[sessionOffset..<counterOffset])
    }

    /// Copies `header` into the additional data, and its session and counter into the nonce.
    private mutating func prepareNonceAndAdditionalData(_ header: ArraySlice<UInt8>) {
        for (index, byte) in header.enumerated() {
            additional[index] = byte
            if index >= Self.sessionOffset { nonce[index - Self.sessionOffset] = byte }
        }
    }

    private mutating func write(_ number: UInt64, at start: Int) {
        for index in 0..<8 {
            header[start + index] = UInt8(truncatingIfNeeded: number >> (56 - 8 * UInt64(index)))
        }
    }

    private static func number(_ bytes: ArraySlice<UInt8>) -> UInt64 {
        bytes.reduce(0) { $0 << 8 | UInt64($1) }
    }
}

internal import Sealing

/// Generates unguessable UUIDs.
enum RandomUUID {
    /// A new version 4 UUID, formatted as `uuidgen` prints it.
    ///
    /// - SeeAlso: RFC 9562, section 5.4.
    static func text() -> String {
        var bytes = SecureRandom.bytes(16)
        bytes[6] = bytes[6] & 0x0F | 0x40
        bytes[8] = bytes[8] & 0x3F | 0x80
        return bytes.enumerated().map { index, byte -> String in
            let dash = [4, 6, 8, 10].contains(index) ? "-" : ""
            return dash + (byte < 16 ? "0" : "") + String(byte, radix: 16)
        }.joined()
    }
}

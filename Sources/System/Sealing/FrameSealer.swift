// Encrypts one direction of a connection, so that frames cannot be reordered, dropped or replayed.

internal import CSodium

/// Whether a frame is the last of its message.
package enum FrameEnd: CaseIterable, Sendable {
    case more
    case message

    fileprivate var tag: UInt8 {
        switch self {
        case .more: UInt8(crypto_secretstream_xchacha20poly1305_TAG_MESSAGE)
        case .message: UInt8(crypto_secretstream_xchacha20poly1305_TAG_PUSH)
        }
    }
}

/// Encrypts the frames of one direction with libsodium's XChaCha20-Poly1305 secret stream.
///
/// Every frame and end-of-message marker is bound to all earlier frames. Dropping, repeating,
/// reordering or truncating a frame makes the next decryption fail.
///
/// - SeeAlso: <https://doc.libsodium.org/secret-key_cryptography/secretstream>
package struct FrameSealer {
    /// The length of the random, unencrypted header that the receiver needs before the first frame.
    package static let headerLength = 24
    /// The number of bytes that encryption adds to a frame.
    package static let overhead = 17

    package let header: [UInt8]
    private var state = crypto_secretstream_xchacha20poly1305_state()

    /// Starts a stream; `key` must be used only for this direction of this connection.
    package init(key: SecretKey) {
        Sodium.prepare()
        var header = [UInt8](repeating: 0, count: Self.headerLength)
        _ = unsafe crypto_secretstream_xchacha20poly1305_init_push(&state, &header, key.bytes)
        self.header = header
    }

    /// Encrypts `plain`, which may be empty, into a frame that is 17 bytes longer.
    package mutating func seal(_ plain: ArraySlice<UInt8>, _ end: FrameEnd) -> [UInt8] {
        var sealed = [UInt8](repeating: 0, count: plain.count + Self.overhead)
        _ = unsafe plain.withUnsafeBufferPointer { plain in
            unsafe crypto_secretstream_xchacha20poly1305_push(
                &state,
                &sealed,
                nil,
                plain.baseAddress,
                UInt64(plain.count),
                nil,
                0,
                end.tag
            )
        }
        return sealed
    }
}

/// Decrypts the frames from a ``FrameSealer`` with the same key.
package struct FrameOpener {
    private var state = crypto_secretstream_xchacha20poly1305_state()
    /// Whether a frame was rejected; libsodium by itself would carry on as if it had not arrived.
    private var isBroken = false

    /// - Returns: `nil` if `header` is invalid.
    package init?(key: SecretKey, header: [UInt8]) {
        guard header.count == FrameSealer.headerLength else { return nil }
        Sodium.prepare()
        let code = unsafe crypto_secretstream_xchacha20poly1305_init_pull(&state, header, key.bytes)
        guard code == 0 else { return nil }
    }

    /// Decrypts untrusted bytes, or returns `nil` if they are not the next frame.
    ///
    /// After one failure, every later call fails too.
    package mutating func open(_ sealed: [UInt8]) -> (plain: [UInt8], end: FrameEnd)? {
        guard !isBroken else { return nil }
        // Only the successful path at the end clears this again.
        isBroken = true
        guard sealed.count >= FrameSealer.overhead else { return nil }
        var plain = [UInt8](repeating: 0, count: sealed.count - FrameSealer.overhead)
        var tag: UInt8 = 0
        let code = unsafe crypto_secretstream_xchacha20poly1305_pull(
            &state,
            &plain,
            nil,
            &tag,
            sealed,
            UInt64(sealed.count),
            nil,
            0
        )
        guard code == 0, let end = FrameEnd.allCases.first(where: { $0.tag == tag }) else {
            return nil
        }
        isBroken = false
        return (plain, end)
    }
}

internal import CMicroHTTPD

/// An `MHD_Response *` for the daemon (libmicrohttpd), released when the value is destroyed.
///
/// The daemon keeps its own reference to what is queued.
@safe
struct NativeResponse: ~Copyable {
    let pointer: OpaquePointer

    /// The number of bytes requested from a `Feed` (a streamed body) at a time.
    private static let blockSize = 16 << 10

    init?(bytes: [UInt8]) {
        let made = unsafe bytes.withUnsafeBytes { body in
            // The daemon copies the bytes, so it does not matter that the pointer is constant.
            unsafe MHD_create_response_from_buffer(
                body.count,
                UnsafeMutableRawPointer(mutating: body.baseAddress),
                .RESPMEM_MUST_COPY
            )
        }
        guard let made = unsafe made else { return nil }
        unsafe pointer = made
    }

    /// Creates a streamed response; `feed` must stay alive until the request is completed.
    init?(feed: Feed) {
        let made = unsafe MHD_create_response_from_callback(
            .max,  // The length is unknown (`MHD_SIZE_UNKNOWN`).
            Self.blockSize,
            { context, _, buffer, capacity in
                guard let context = unsafe context, let buffer = unsafe buffer else {
                    return Feed.endWithError
                }
                let feed = unsafe Unmanaged<Feed>.fromOpaque(context).takeUnretainedValue()
                let space = unsafe UnsafeMutableRawBufferPointer(start: buffer, count: capacity)
                return unsafe feed.read(into: space)
            },
            Unmanaged.passUnretained(feed).toOpaque(),
            nil
        )
        guard let made = unsafe made else { return nil }
        unsafe pointer = made
    }

    /// Creates the response to a HEAD request for a body of unknown length.
    ///
    /// It closes the connection. Otherwise the daemon would still send the final chunk marker,
    /// which the client would take for the next response.
    init?(ofUnknownLength: Void) {
        let end: MHD_ContentReaderCallback = { _, _, _, _ in Feed.endOfStream }
        let made = unsafe MHD_create_response_from_callback(.max, Self.blockSize, end, nil, nil)
        guard let made = unsafe made, unsafe cmicrohttpd_end_with_connection(made) != 0 else {
            return nil
        }
        unsafe pointer = made
    }

    deinit {
        unsafe MHD_destroy_response(pointer)
    }

    /// Adds a header; returns `false` if it cannot be sent, as with a line end in its value.
    func add(_ name: String, _ value: String) -> Bool {
        unsafe MHD_add_response_header(pointer, name, value) == .YES
    }
}

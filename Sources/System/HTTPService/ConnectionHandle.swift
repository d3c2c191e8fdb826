internal import CMicroHTTPD
internal import Glibc
internal import Vocabulary

/// One `MHD_Connection *`, valid until the daemon (libmicrohttpd) reports the request as completed.
// Guarded by the phase of the exchange or feed that holds it, under that one's lock.
@safe struct ConnectionHandle: @unchecked Sendable {
    private let pointer: OpaquePointer

    init(_ pointer: OpaquePointer) {
        unsafe self.pointer = pointer
    }

    /// Stops the daemon from polling the connection; call it only from a daemon callback.
    func suspend() {
        unsafe MHD_suspend_connection(pointer)
    }

    /// Resumes the connection; call it from any thread, exactly once per ``suspend()``.
    func resume() {
        unsafe MHD_resume_connection(pointer)
    }

    var descriptor: Int32 { unsafe cmicrohttpd_socket(pointer) }
    var headerSize: Int { unsafe Int(cmicrohttpd_header_size(pointer)) }

    var isClosedByPeer: Bool {
        var request = pollfd(fd: descriptor, events: DisconnectWatcher.peerClosed, revents: 0)
        return unsafe poll(&request, 1, 0) > 0
    }

    /// The client's IP address, or an empty string if it is unknown.
    var peer: String {
        guard let address = unsafe cmicrohttpd_peer(pointer) else { return "" }
        let length =
            unsafe Int32(address.pointee.sa_family) == AF_INET6
            ? MemoryLayout<sockaddr_in6>.size : MemoryLayout<sockaddr_in>.size
        return unsafe SocketAddress.read(address, length: socklen_t(length))?.host ?? ""
    }

    /// The request headers in the order sent, with lowercase names.
    var headers: [(name: String, value: String)] {
        values(.HEADER_KIND).map { ($0.name.lowercased(), $0.value) }
    }

    /// The decoded query parameters in the order sent; the daemon has turned `+` into a space.
    var query: [(name: String, value: String)] {
        values(.GET_ARGUMENT_KIND).map {
            (PercentCoding.decode($0.name), PercentCoding.decode($0.value))
        }
    }

    private func values(_ kind: MHD_ValueKind) -> [(name: String, value: String)] {
        let list = PairList()
        unsafe MHD_get_connection_values(
            pointer,
            kind,
            { context, _, name, value in
                guard let context = unsafe context, let name = unsafe name else { return .YES }
                let list = unsafe Unmanaged<PairList>.fromOpaque(context).takeUnretainedValue()
                let value = unsafe value.map { unsafe String(cString: $0) } ?? ""
                unsafe list.pairs.append((String(cString: name), value))
                return .YES
            },
            Unmanaged.passUnretained(list).toOpaque()
        )
        return list.pairs
    }

    /// Queues the response with the daemon.
    ///
    /// - Returns: `false` if the connection can no longer take a response.
    func queue(_ response: borrowing NativeResponse, status: Int) -> Bool {
        unsafe MHD_queue_response(pointer, UInt32(status), response.pointer) == .YES
    }
}

/// Collects the name-value pairs that libmicrohttpd passes to a C callback.
private final class PairList {
    var pairs: [(name: String, value: String)] = []
}

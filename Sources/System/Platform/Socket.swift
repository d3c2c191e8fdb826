// Datagram and stream sockets that never block.

internal import CLinux
internal import Glibc

/// One socket, closed when the last reference goes; unwatch it before that.
package final class Socket: Sendable {
    package enum ReadResult: Equatable, Sendable {
        case bytes([UInt8])
        /// No data is available yet.
        case nothing
        /// The other side has closed.
        case end
        case failed(Int32)
    }

    private static let backlog: Int32 = 128

    package let descriptor: Int32

    init(_ descriptor: Int32) {
        self.descriptor = descriptor
    }

    deinit {
        close(descriptor)
    }

    /// A socket for datagrams to and from `address`; port 0 takes any free one.
    package static func datagrams(at address: SocketAddress) throws(SystemError) -> Socket {
        let socket = try make(SOCK_DGRAM, for: address)
        // Ask for enough buffer for a burst from many peers; the kernel may grant less.
        socket.set(SOL_SOCKET, SO_RCVBUF, 4 << 20)
        try socket.bind(to: address)
        return socket
    }

    /// A socket that takes connections at `address`; port 0 takes any free one.
    package static func listener(at address: SocketAddress) throws(SystemError) -> Socket {
        let socket = try make(SOCK_STREAM, for: address)
        socket.set(SOL_SOCKET, SO_REUSEADDR, 1)
        try socket.bind(to: address)
        try checked(listen(socket.descriptor, backlog), to: "listen at \(address)")
        return socket
    }

    /// Begins to connect; once writable, ``connectionError`` says whether it worked.
    package static func connecting(to address: SocketAddress) throws(SystemError) -> Socket {
        let socket = try make(SOCK_STREAM, for: address)
        socket.set(Int32(IPPROTO_TCP), TCP_NODELAY, 1)
        let code = unsafe address.withSockaddr { unsafe connect(socket.descriptor, $0, $1) }
        guard code == 0 || errno == EINPROGRESS else { throw .last(while: "connect to \(address)") }
        return socket
    }

    package var localAddress: SocketAddress? { unsafe address(getsockname) }

    package var remoteAddress: SocketAddress? { unsafe address(getpeername) }

    private func address(
        _ read: (Int32, UnsafeMutablePointer<sockaddr>, UnsafeMutablePointer<socklen_t>) -> Int32
    ) -> SocketAddress? {
        var storage = sockaddr_storage()
        var length = socklen_t(MemoryLayout<sockaddr_storage>.size)
        return unsafe withUnsafeMutableBytes(of: &storage) { raw in
            guard let base = raw.baseAddress else { return nil }
            let form = unsafe base.assumingMemoryBound(to: sockaddr.self)
            guard unsafe read(descriptor, form, &length) == 0 else { return nil }
            return unsafe SocketAddress(reading: UnsafeRawPointer(base))
        }
    }

    /// The `errno` of a failed connection, or 0 if it succeeded.
    package var connectionError: Int32 {
        var code: Int32 = 0
        var length = socklen_t(MemoryLayout<Int32>.size)
        let result = unsafe getsockopt(descriptor, SOL_SOCKET, SO_ERROR, &code, &length)
        return result == 0 ? code : errno
    }

    /// The next connection, or `nil` if there is none.
    package func accept() -> Socket? {
        let accepted = clinux_accept(descriptor)
        guard accepted >= 0 else { return nil }
        let socket = Socket(accepted)
        socket.set(Int32(IPPROTO_TCP), TCP_NODELAY, 1)
        return socket
    }

    /// Reads up to `limit` of the bytes that have arrived.
    package func read(atMost limit: Int) -> ReadResult {
        unsafe withUnsafeTemporaryAllocation(of: UInt8.self, capacity: limit) { buffer in
            let count = unsafe Glibc.recv(descriptor, buffer.baseAddress, limit, 0)
            if count > 0 { return unsafe .bytes(Array(buffer.prefix(count))) }
            if count == 0 { return .end }
            return errno == EAGAIN || errno == EINTR ? .nothing : .failed(errno)
        }
    }

    /// Returns the number of bytes written: 0 if the buffer is full, `nil` if the connection broke.
    package func write(_ bytes: ArraySlice<UInt8>) -> Int? {
        let count = unsafe bytes.withUnsafeBytes {
            unsafe Glibc.send(descriptor, $0.baseAddress, $0.count, Int32(MSG_NOSIGNAL))
        }
        if count >= 0 { return count }
        return errno == EAGAIN || errno == EINTR ? 0 : nil
    }

    private static func make(
        _ type: __socket_type,
        for address: SocketAddress
    ) throws(SystemError) -> Socket {
        let flags = type.rawValue | SOCK_NONBLOCK.rawValue | SOCK_CLOEXEC.rawValue
        let descriptor = Glibc.socket(address.family, Int32(flags), 0)
        return Socket(try checked(descriptor, to: "create a socket for \(address)"))
    }

    private func bind(to address: SocketAddress) throws(SystemError) {
        let code = unsafe address.withSockaddr { unsafe Glibc.bind(descriptor, $0, $1) }
        try checked(code, to: "bind to \(address)")
    }

    private func set(_ level: Int32, _ option: Int32, _ value: Int32) {
        unsafe setsockopt(descriptor, level, option, [value], socklen_t(MemoryLayout<Int32>.size))
    }
}

/// A descriptor that is readable while a socket is writable, for ``EventLoop/watch(_:readable:)``.
package final class WriteWatch: Sendable {
    package let descriptor: Int32

    /// - SeeAlso: epoll(7), "an epoll file descriptor is itself poll-able".
    package init(of socket: Socket) throws(SystemError) {
        descriptor = try checked(epoll_create1(Int32(EPOLL_CLOEXEC)), to: "create an epoll set")
        // The object is fully initialized, so `deinit` closes the descriptor even if this throws.
        let code = clinux_epoll_set(descriptor, EPOLL_CTL_ADD, socket.descriptor, EPOLLOUT.rawValue)
        guard code == 0 else { throw .last(while: "watch a socket") }
    }

    deinit {
        close(descriptor)
    }
}

internal import Glibc

/// An IPv4 or IPv6 address with a port, written `192.0.2.1:7946` or `[2001:db8::1]:7946`.
///
/// An IPv4-mapped address from a dual-stack socket, such as `::ffff:192.0.2.1`, is treated as IPv4.
/// - SeeAlso: RFC 4291, section 2.5.5.2; ipv6(7).
package struct SocketAddress: Hashable, Sendable {
    /// The first 8 of the address's 16 bytes; an IPv4 address is in the last four bytes of `low`.
    private let high: UInt64
    private let low: UInt64
    private let isIPv4: Bool
    package let port: UInt16

    var family: Int32 { isIPv4 ? AF_INET : AF_INET6 }

    /// Creates an address from 4 or 16 bytes in network byte order.
    private init(host: [UInt8], port: UInt16) {
        let high: UInt64 = host.dropLast(8).reduce(0) { $0 << 8 | UInt64($1) }
        let low: UInt64 = host.suffix(8).reduce(0) { $0 << 8 | UInt64($1) }
        self.init(high: high, low: low, isIPv4: host.count == 4, port: port)
    }

    private init(high: UInt64, low: UInt64, isIPv4: Bool, port: UInt16) {
        let isMapped = !isIPv4 && high == 0 && low >> 32 == 0xFFFF
        self.high = high
        self.low = isMapped ? low & 0xFFFF_FFFF : low
        self.isIPv4 = isIPv4 || isMapped
        self.port = port
    }

    package func at(port: UInt16) -> Self {
        Self(high: high, low: low, isIPv4: isIPv4, port: port)
    }

    /// Whether this is a loopback address, which only this machine can reach.
    package var isLoopback: Bool {
        isIPv4 ? low >> 24 == 127 : high == 0 && low == 1
    }

    /// Whether this is a link-local address, in 169.254.0.0/16 or fe80::/10.
    package var isLinkLocal: Bool {
        isIPv4 ? low >> 16 == 0xA9FE : high >> 54 == 0x3FA
    }

    /// Whether this is the wildcard address, which can be bound but not dialled by peers.
    package var isWildcard: Bool {
        high == 0 && low == 0
    }

    /// Splits `host:port` or `[host]:port`, the host being a number or a name.
    package static func split(_ text: String) -> (host: String, port: UInt16)? {
        guard let colon = text.lastIndex(of: ":"),
            let port = UInt16(text[text.index(after: colon)...])
        else { return nil }
        var host = text[..<colon]
        if host.hasPrefix("["), host.hasSuffix("]") {
            host = host.dropFirst().dropLast()
        } else if host.contains(":") {
            return nil
        }
        return host.isEmpty ? nil : (String(host), port)
    }

    /// The addresses that `host` has now; blocks, perhaps for seconds.
    package static func resolve(host: String, port: UInt16) -> [Self] {
        var hints = unsafe addrinfo()
        unsafe hints.ai_socktype = Int32(SOCK_STREAM.rawValue)
        var first: UnsafeMutablePointer<addrinfo>?
        guard unsafe getaddrinfo(host, nil, &hints, &first) == 0 else { return [] }
        defer { unsafe freeaddrinfo(first) }
        var found: [Self] = []
        var entry = unsafe first
        while let info = unsafe entry {
            if let raw = unsafe info.pointee.ai_addr,
                let address = unsafe Self(reading: UnsafeRawPointer(raw))
            {
                found.append(address.at(port: port))
            }
            unsafe entry = info.pointee.ai_next
        }
        return found
    }

    /// Calls `body` with the address as a `sockaddr` and its length.
    func withSockaddr<Result>(_ body: (UnsafePointer<sockaddr>, socklen_t) -> Result) -> Result {
        func call<Form>(with form: Form) -> Result {
            unsafe withUnsafePointer(to: form) { pointer in
                unsafe pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                    unsafe body($0, socklen_t(MemoryLayout<Form>.size))
                }
            }
        }
        if isIPv4 {
            var form = sockaddr_in()
            form.sin_family = sa_family_t(AF_INET)
            form.sin_port = port.bigEndian
            form.sin_addr.s_addr = UInt32(truncatingIfNeeded: low).bigEndian
            return call(with: form)
        }
        var form = sockaddr_in6()
        form.sin6_family = sa_family_t(AF_INET6)
        form.sin6_port = port.bigEndian
        form.sin6_addr = unsafe unsafeBitCast((high.bigEndian, low.bigEndian), to: in6_addr.self)
        return call(with: form)
    }

    /// Reads a `sockaddr`, or returns `nil` if it is neither IPv4 nor IPv6.
    @unsafe
    init?(reading raw: UnsafeRawPointer) {
        switch unsafe Int32(raw.loadUnaligned(as: sa_family_t.self)) {
        case AF_INET:
            let form = unsafe raw.loadUnaligned(as: sockaddr_in.self)
            let host = UInt64(UInt32(bigEndian: form.sin_addr.s_addr))
            self.init(high: 0, low: host, isIPv4: true, port: UInt16(bigEndian: form.sin_port))
        case AF_INET6:
            let form = unsafe raw.loadUnaligned(as: sockaddr_in6.self)
            let halves = unsafe unsafeBitCast(form.sin6_addr, to: (UInt64, UInt64).self)
            let (high, low) = (UInt64(bigEndian: halves.0), UInt64(bigEndian: halves.1))
            self.init(high: high, low: low, isIPv4: false, port: UInt16(bigEndian: form.sin6_port))
        default: return nil
        }
    }
}

extension SocketAddress: CustomStringConvertible {
    package var description: String {
        var text = [UInt8](repeating: 0, count: Int(INET6_ADDRSTRLEN))
        let host = isIPv4 ? [low << 32] : [high, low]  // For IPv4, the first four bytes are read.
        unsafe inet_ntop(family, host.map(\.bigEndian), &text, socklen_t(text.count))
        let name = String(decoding: text.prefix { $0 != 0 }, as: UTF8.self)
        return isIPv4 ? "\(name):\(port)" : "[\(name)]:\(port)"
    }

    /// Parses a numeric address with a port, or returns `nil` for a host name.
    package init?(_ text: String) {
        guard let (name, port) = Self.split(text) else { return nil }
        for (family, length) in [(AF_INET, 4), (AF_INET6, 16)] {
            var bytes = [UInt8](repeating: 0, count: length)
            if unsafe inet_pton(family, name, &bytes) == 1 {
                self.init(host: bytes, port: port)
                return
            }
        }
        return nil
    }
}

internal import Glibc

/// Converts IPv4 and IPv6 addresses between text and 4 or 16 bytes in network byte order.
enum NumericAddress {
    /// The bytes of `::ffff:0:0/96`, which precede an IPv4 address that is written as IPv6.
    static let mappedPrefix = [UInt8](repeating: 0, count: 10) + [0xFF, 0xFF]

    /// Parses `text`, or returns `nil` unless it is exactly one address.
    static func bytes(_ text: String) -> [UInt8]? {
        for (family, count) in [(AF_INET, 4), (AF_INET6, 16)] {
            var bytes = [UInt8](repeating: 0, count: count)
            if unsafe inet_pton(family, text, &bytes) == 1 { return bytes }
        }
        return nil
    }

    /// Extracts the IP address, or returns `nil` for other address families.
    static func bytes(of address: UnsafePointer<sockaddr>) -> [UInt8]? {
        let raw = unsafe UnsafeRawPointer(address)
        switch unsafe Int32(address.pointee.sa_family) {
        case AF_INET:
            let whole = unsafe raw.loadUnaligned(as: sockaddr_in.self)
            return unsafe withUnsafeBytes(of: whole.sin_addr) { unsafe Array($0) }
        case AF_INET6:
            let whole = unsafe raw.loadUnaligned(as: sockaddr_in6.self)
            return unsafe withUnsafeBytes(of: whole.sin6_addr) { unsafe Array($0) }
        default: return nil
        }
    }

    static func text(_ bytes: [UInt8]) -> String {
        var text = [CChar](repeating: 0, count: Int(INET6_ADDRSTRLEN))
        let family = bytes.count == 4 ? AF_INET : AF_INET6
        guard unsafe inet_ntop(family, bytes, &text, socklen_t(text.count)) != nil else {
            return "?"
        }
        return String(decoding: text.prefix { $0 != 0 }.map(UInt8.init(bitPattern:)), as: UTF8.self)
    }
}

// The addresses at which other machines may find this one.

internal import Glibc

extension Machine {
    /// The addresses at which other hosts can reach this one, with port 0, the most likely first.
    ///
    /// The interface with the default route comes first, IPv4 before IPv6. Nothing is sent.
    ///
    /// - SeeAlso: getifaddrs(3); proc(5), `/proc/net/route`.
    package static var addresses: [SocketAddress] {
        var first: UnsafeMutablePointer<ifaddrs>?
        guard unsafe getifaddrs(&first) == 0 else { return [] }
        defer { unsafe freeifaddrs(first) }
        var found: [(interface: String, address: SocketAddress)] = []
        var next = unsafe first
        while let entry = unsafe next?.pointee {
            unsafe next = entry.ifa_next
            guard let raw = unsafe entry.ifa_addr, unsafe entry.ifa_flags & UInt32(IFF_UP) != 0,
                let address = unsafe SocketAddress(reading: UnsafeRawPointer(raw)),
                !address.isLoopback, !address.isLinkLocal
            else { continue }
            found.append((unsafe String(cString: entry.ifa_name), address))
        }
        let main = defaultInterface
        let ordered = found.filter { $0.interface == main } + found.filter { $0.interface != main }
        return ordered.map(\.address)
    }

    private static var defaultInterface: String? {
        let table = FileStore.kernelText("/proc/net/route")
        let routes = table.split(separator: "\n").map { $0.split(separator: "\t") }
        // The eighth column is the mask, which is zero for the default route.
        return routes.first { $0.count > 7 && $0[7] == "00000000" }.map { String($0[0]) }
    }
}

extension SocketAddress {
    /// The address without port and brackets.
    package var host: String { Self.split(description)?.host ?? "" }

    /// `host:port`, or `[host]:port` for an IPv6 address: the reverse of ``split(_:)``.
    package static func join(_ host: String, _ port: some BinaryInteger) -> String {
        host.contains(":") ? "[\(host)]:\(port)" : "\(host):\(port)"
    }
}

// Resolving a host name to its addresses.

internal import CPostgres
internal import Glibc
internal import Vocabulary

extension ServerAddress.Host {
    /// Returns a copy of the host for each of its addresses; `nil` if there is nothing to look up.
    ///
    /// The name is kept for certificates and password files. A host that cannot be resolved in time
    /// is returned without an address, so that libpq reports the error.
    func resolved(within limit: Duration) -> [Self]? {
        guard address == nil, !isLookedUp, let name, !name.isEmpty, !name.hasPrefix("/") else {
            return nil
        }
        let milliseconds = max(.zero, limit).milliseconds
        let found = unsafe cpostgres_addresses(name, Int32(clamping: milliseconds))
        defer { if unsafe found != nil { unsafe freeaddrinfo(found) } }
        var hosts: [Self] = []
        var next = unsafe found
        while let entry = unsafe next {
            var text = [UInt8](repeating: 0, count: Int(NI_MAXHOST))
            let (address, size) = unsafe (entry.pointee.ai_addr, entry.pointee.ai_addrlen)
            let capacity = socklen_t(text.count)
            if unsafe getnameinfo(address, size, &text, capacity, nil, 0, NI_NUMERICHOST) == 0 {
                let number = String(decoding: text.prefix { $0 != 0 }, as: UTF8.self)
                let host = Self(name: name, address: number, port: port)
                if !hosts.contains(host) { hosts.append(host) }
            }
            unsafe next = entry.pointee.ai_next
        }
        return hosts.isEmpty ? [Self(name: name, port: port, isLookedUp: true)] : hosts
    }
}

// The addresses of a host that is known by its name.

internal import CPostgres
internal import Glibc

extension ServerAddress.Host {
    /// The same host once for each of its addresses; `nil` if there is nothing to look up.
    ///
    /// Its name stays, for certificates and for password files. What cannot be looked up in time is
    /// answered as it is: libpq then says what is wrong with it.
    func resolved(within limit: Duration) -> [Self]? {
        guard address == nil, !isLookedUp, let name, !name.isEmpty, !name.hasPrefix("/") else {
            return nil
        }
        let (seconds, attoseconds) = max(.zero, limit).components
        let milliseconds = seconds * 1_000 + attoseconds / 1_000_000_000_000_000
        let found = unsafe cpostgres_addresses(name, Int32(clamping: milliseconds))
        defer { if unsafe found != nil { unsafe freeaddrinfo(found) } }
        var places: [Self] = []
        var next = unsafe found
        while let entry = unsafe next {
            var text = [CChar](repeating: 0, count: Int(NI_MAXHOST))
            let code = unsafe getnameinfo(
                entry.pointee.ai_addr,
                entry.pointee.ai_addrlen,
                &text,
                socklen_t(text.count),
                nil,
                0,
                NI_NUMERICHOST
            )
            if code == 0 {
                var place = self
                place.address = String(
                    decoding: text.prefix { $0 != 0 }.map(UInt8.init(bitPattern:)),
                    as: UTF8.self
                )
                if !places.contains(place) { places.append(place) }
            }
            unsafe next = entry.pointee.ai_next
        }
        guard places.isEmpty else { return places }
        var place = self
        place.isLookedUp = true
        return [place]
    }
}

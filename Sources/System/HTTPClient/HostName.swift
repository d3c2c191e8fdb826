internal import Glibc

/// The name of this host with its domain, which it presents to a mail server.
enum HostName {
    /// The name that `hostname --fqdn` reports; the first use may block on the resolver.
    static let full: String = {
        var buffer = [CChar](repeating: 0, count: 256)
        guard unsafe gethostname(&buffer, buffer.count - 1) == 0 else { return "localhost" }
        let bytes = buffer.prefix { $0 != 0 }.map(UInt8.init(bitPattern:))
        return qualified(String(decoding: bytes, as: UTF8.self), by: canonicalName)
    }()

    /// Adds a missing domain to `name` using `lookUp`, unless that returns a different host name.
    ///
    /// `/etc/hosts` often lists a host as an alias of `localhost.localdomain`.
    static func qualified(_ name: String, by lookUp: (String) -> String?) -> String {
        guard !name.contains("."), let found = lookUp(name),
            found.lowercased().hasPrefix(name.lowercased() + ".")
        else { return name }
        return found
    }

    private static func canonicalName(of name: String) -> String? {
        var hints = unsafe addrinfo()
        unsafe hints.ai_flags = AI_CANONNAME
        var first: UnsafeMutablePointer<addrinfo>?
        guard unsafe getaddrinfo(name, nil, &hints, &first) == 0 else { return nil }
        defer { unsafe freeaddrinfo(first) }
        guard let found = unsafe first?.pointee.ai_canonname else { return nil }
        return unsafe String(cString: found)
    }
}

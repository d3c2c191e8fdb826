// Rules for which addresses a request may reach, checked after name resolution.

/// Lists of allowed and denied networks, in which the most specific match wins.
///
/// Unlisted addresses are allowed, except link-local, unspecified and cloud metadata addresses,
/// since metadata services give credentials to any caller. To reach them, the host's owner must
/// allow a network that is at least as specific.
package struct AddressRule: Equatable, Sendable {
    package enum Verb: String, Sendable {
        case allow
        case deny
    }

    struct Entry: Equatable, Sendable {
        let verb: Verb
        let network: Network
    }

    /// Explains why a string is not a valid rule, and what to write instead.
    package struct ValidationError: Error, Equatable, Sendable, CustomStringConvertible {
        package let description: String
    }

    private var entries: [Entry] = []
    /// The verb given for `proxy-dns`, if any.
    private var proxyDNS: Verb?

    /// Whether `proxy` may resolve names itself, so that this rule cannot check the addresses.
    ///
    /// The owner must allow that. The exception is a proxy from the environment under a rule that
    /// denies nothing, since earlier releases have always sent names to such a proxy.
    func allowsResolving(by proxy: Proxy) -> Bool {
        if let proxyDNS { return proxyDNS == .allow }
        return proxy.isFromEnvironment && entries.allSatisfy { $0.verb == .allow }
    }

    /// The built-in deny entries, which apply in addition to the configured ones.
    private static let builtIn: [Entry] = [
        "169.254.0.0/16", "fe80::/10", "fd00:ec2::254/128", "fd20:ce::254/128",
        "100.100.100.200/32", "168.63.129.16/32", "192.0.0.192/32", "0.0.0.0/8", "::/128",
    ].compactMap { text in Network(text).map { Entry(verb: .deny, network: $0) } }

    /// Creates a rule with only the built-in deny entries.
    package init() {}

    /// Parses comma-separated verbs and networks, such as `deny 10.0.0.0/8, allow 10.1.2.3`.
    ///
    /// A network without a verb uses the previous verb; `all` means every address. The word
    /// `proxy-dns` stands for whatever address a proxy finds for a name.
    package init(_ text: String) throws(ValidationError) {
        var verb: Verb?
        for part in text.split(whereSeparator: { $0 == "," || $0.isNewline }) {
            var words = part.split(whereSeparator: \.isWhitespace)
            guard !words.isEmpty else { continue }
            if let parsed = Verb(rawValue: String(words[0])) {
                verb = parsed
                words.removeFirst()
            }
            guard let verb, !words.isEmpty else {
                let problem =
                    verb.map { "\($0.rawValue) must be followed by a network" }
                    ?? "\"\(part)\" must be preceded by deny or allow"
                throw ValidationError(description: problem)
            }
            // If `proxy-dns` is both allowed and denied, the denial wins in either order.
            if words.contains("proxy-dns"), proxyDNS != .deny { proxyDNS = verb }
            for word in words where word != "proxy-dns" {
                entries += try Self.networks(word).map { Entry(verb: verb, network: $0) }
            }
        }
    }

    private static func networks(_ word: Substring) throws(ValidationError) -> [Network] {
        let texts = word == "all" ? ["0.0.0.0/0", "::/0"] : [String(word)]
        let networks = texts.compactMap(Network.init)
        guard networks.count == texts.count else {
            throw ValidationError(
                description:
                    "\"\(word)\" is not a network; write one such as 10.0.0.0/8, fd00::/8, a "
                    + "single address, or all"
            )
        }
        return networks
    }

    /// Whether `address`, 4 or 16 bytes in network byte order, may be reached.
    ///
    /// An embedded IPv4 address is checked too; for an IPv4-mapped address, only that is checked.
    package func allows(_ address: [UInt8]) -> Bool {
        Self.addressesToCheck(of: address).allSatisfy(isAllowed)
    }

    private func isAllowed(_ address: [UInt8]) -> Bool {
        let configured = entries.filter { $0.network.contains(address) }
        let matches = configured + Self.builtIn.filter { $0.network.contains(address) }
        guard let longestPrefix = matches.map(\.network.length).max() else { return true }
        // On equal prefix lengths, configured entries beat built-in ones, and deny beats allow.
        let verbs = configured.filter { $0.network.length == longestPrefix }.map(\.verb)
        return verbs.contains(.allow) && !verbs.contains(.deny)
    }

    /// The addresses to check for `address`, including any IPv4 address that it translates to.
    ///
    /// - SeeAlso: RFC 4291 section 2.5.5, RFC 6052 section 2.1, RFC 8215, RFC 3056 section 2.
    private static func addressesToCheck(of address: [UInt8]) -> [[UInt8]] {
        guard address.count == 16 else { return [address] }
        let ipv4CompatiblePrefix = [UInt8](repeating: 0, count: 12)
        let nat64Prefix: [UInt8] = [0x00, 0x64, 0xFF, 0x9B] + [UInt8](repeating: 0, count: 8)
        if address.starts(with: NumericAddress.mappedPrefix) { return [Array(address[12...])] }
        // 64:ff9b:1::/48 is for translators within a network, whose prefix length is not known.
        let localNAT64Prefix: [UInt8] = [0x00, 0x64, 0xFF, 0x9B, 0x00, 0x01]
        if address.starts(with: localNAT64Prefix) { return localTranslations(of: address) }
        if address.starts(with: nat64Prefix) { return [address, Array(address[12...])] }
        let sixToFourPrefix: [UInt8] = [0x20, 0x02]
        if address.starts(with: sixToFourPrefix) { return [address, Array(address[2..<6])] }
        let isLoopbackOrUnspecified = address[12...].starts(with: [0, 0, 0])
        if address.starts(with: ipv4CompatiblePrefix), !isLoopbackOrUnspecified {
            return [address, Array(address[12...])]
        }
        return [address]
    }

    /// Returns `address` and the IPv4 addresses embedded after prefixes of 48, 56, 64 and 96 bits,
    /// always skipping byte 8.
    ///
    /// - SeeAlso: RFC 6052, section 2.2.
    private static func localTranslations(of address: [UInt8]) -> [[UInt8]] {
        let layouts = [[6, 7, 9, 10], [7, 9, 10, 11], [9, 10, 11, 12], [12, 13, 14, 15]]
        return [address] + layouts.map { offsets in offsets.map { address[$0] } }
    }
}

/// An address with the length of its prefix.
struct Network: Equatable, Sendable {
    let bytes: [UInt8]
    let length: Int

    init?(_ text: String) {
        let halves = text.split(separator: "/", omittingEmptySubsequences: false)
        guard halves.count <= 2, let address = NumericAddress.bytes(String(halves[0])) else {
            return nil
        }
        bytes = address
        let bits = address.count * 8
        let length = halves.count == 2 ? Int(halves[1]) : bits
        guard let length, (0...bits).contains(length) else { return nil }
        self.length = length
    }

    func contains(_ address: [UInt8]) -> Bool {
        guard address.count == bytes.count else { return false }
        let whole = length / 8
        guard address[..<whole] == bytes[..<whole] else { return false }
        let rest = length % 8
        guard rest > 0 else { return true }
        return (address[whole] ^ bytes[whole]) >> UInt8(8 - rest) == 0
    }
}

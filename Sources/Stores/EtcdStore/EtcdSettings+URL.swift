// Reads `etcd://user:password@host:port,host:port/prefix?tls=true&ca=…`.

internal import HTTPClient
package import LockLease
internal import Vocabulary

extension EtcdSettings {
    private static let defaultPort: UInt16 = 2_379
    private static let prefixByteLimit = 200
    private static let hint = "Example: etcd://10.0.0.1:2379,10.0.0.2:2379/rota"
    package static let options = ["tls", "ca", "cert", "key", "quota", "compact"]

    /// Settings from a `store:` setting; `etcds` stands for `etcd` with `tls=true`.
    ///
    /// - Throws: ``StoreError/incompatible(_:)`` with what to write instead; never with a password.
    package init(url text: String, currentURL: (@Sendable () -> String?)? = nil) throws(StoreError)
    {
        guard let parts = CredentialURL(text, options: Set(Self.options)),
            ["etcd", "etcds"].contains(parts.scheme)
        else { throw Self.invalid("this is not an etcd:// URL") }
        self.init(
            endpoints: try Self.endpoints(parts.hosts[...]),
            prefix: try Self.prefix(parts.path.dropFirst())
        )
        self.currentURL = currentURL
        isEncrypted = parts.scheme == "etcds"
        guard parts.user != "" else { throw Self.invalid("the user before the @ is missing") }
        user = parts.user
        password = parts.password ?? ""
        for option in parts.options {
            let name = option.name
            guard let value = option.value.map(PercentCoding.decode) else {
                throw Self.invalid("an option after the ? is not of the form name=value")
            }
            switch name {
            case "tls":
                let isTrue = try Self.flag(value, name)
                isEncrypted = isEncrypted || isTrue
            case "compact":
                if try !Self.flag(value, name) { historyRetention = nil }
            case "ca":
                caFile = value == "system" ? SystemAuthorities.bundle : try Self.file(value, name)
            case "cert": certificateFile = try Self.file(value, name)
            case "key": keyFile = try Self.file(value, name)
            case "quota":
                guard let bytes = Int64(value), bytes > 0 else {
                    throw Self.invalid("quota is \"\(value)\"; write etcd's quota in bytes")
                }
                quotaBytes = bytes
            default:
                let known = Self.options.joined(separator: ", ")
                throw Self.invalid("unknown option \(name); the options are \(known)")
            }
        }
        // The identity is empty unless `ca`, `cert` or `key` was given.
        guard isEncrypted || identity == HTTPIdentity() else {
            throw Self.invalid(
                "the options ca, cert and key need encryption; write etcds:// or tls=true"
            )
        }
        guard keyFile == nil || certificateFile != nil else {
            throw Self.invalid("the key option requires the cert option")
        }
    }

    private static func invalid(_ what: String) -> StoreError {
        .incompatible("store: \(what). \(hint)")
    }

    private static func flag(_ value: String, _ name: String) throws(StoreError) -> Bool {
        if let flag = Bool(value) { return flag }
        throw invalid("\(name) is \"\(value)\"; write true or false")
    }

    private static func endpoints(_ text: Substring) throws(StoreError) -> [String] {
        var endpoints: [String] = []
        for part in text.split(separator: ",", omittingEmptySubsequences: false) {
            let isIPv6 = part.hasPrefix("[")
            let host = isIPv6 ? part.prefix { $0 != "]" } + "]" : part.prefix { $0 != ":" }
            let port = part.dropFirst(host.count)
            let punctuation = isIPv6 ? ":[]" : ""
            let isValid = host.utf8.allSatisfy { isNameByte($0) || punctuation.utf8.contains($0) }
            guard !host.isEmpty, isValid, port.isEmpty || port.hasPrefix(":") else {
                throw invalid("\"\(part)\" is not a valid host:port")
            }
            let number = port.isEmpty ? defaultPort : UInt16(port.dropFirst())
            guard let number, number > 0 else {
                throw invalid("the port of \"\(part)\" must be from 1 to 65535")
            }
            endpoints.append("\(host):\(number)")
        }
        return endpoints
    }

    /// Validates a key prefix, a word or a path of words; two stores must not be nested.
    private static func prefix(_ text: Substring) throws(StoreError) -> String {
        let segments = text.split(separator: "/", omittingEmptySubsequences: false)
        let isValid = segments.allSatisfy { !$0.isEmpty && $0.utf8.allSatisfy(isNameByte) }
        guard isValid, text.utf8.count <= prefixByteLimit else {
            throw invalid(
                "the hosts must be followed by a key prefix of letters, digits, '.', '-', '_'"
            )
        }
        return String(text)
    }

    private static func isNameByte(_ byte: UInt8) -> Bool {
        byte.isLetterOrDigit || ".-_".utf8.contains(byte)
    }

    private static func file(_ value: String, _ name: String) throws(StoreError) -> String {
        guard value.hasPrefix("/") else {
            throw invalid("\(name) is \"\(value)\"; write the absolute path of a PEM file")
        }
        return value
    }
}

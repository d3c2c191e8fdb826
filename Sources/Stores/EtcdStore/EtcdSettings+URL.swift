// Reads `etcd://user:password@host:port,host:port/prefix?tls=true&ca=…`.

internal import HTTPClient
package import LockLease
internal import Vocabulary

extension EtcdSettings {
    private static let hint = "Example: etcd://10.0.0.1:2379,10.0.0.2:2379/rota"

    /// Settings from a `store:` setting; `etcds` stands for `etcd` with `tls=true`.
    ///
    /// - Throws: ``StoreError/incompatible(_:)`` with what to write instead; never with a password.
    package init(url text: String, currentURL: (@Sendable () -> String?)? = nil) throws(StoreError)
    {
        let parts = try URLParts(text)
        self.init(endpoints: try Self.endpoints(parts.hosts), prefix: try Self.prefix(parts.path))
        self.currentURL = currentURL
        isEncrypted = parts.scheme == "etcds"
        try readUser(parts.user)
        for (name, value) in try parts.options() {
            switch name {
            case "tls":
                let isTrue = try Self.flag(value, name)
                isEncrypted = isEncrypted || isTrue
            case "compact":
                if try !Self.flag(value, name) { historyRetention = nil }
            case "ca": caFile = try Self.file(value, name)
            case "cert": certificateFile = try Self.file(value, name)
            case "key": keyFile = try Self.file(value, name)
            case "quota":
                guard let bytes = Int64(value), bytes > 0 else {
                    throw Self.invalid("quota is \"\(value)\"; write etcd's quota in bytes")
                }
                quotaBytes = bytes
            default:
                let known = "tls, ca, cert, key, quota, compact"
                throw Self.invalid("unknown option \(name); the options are \(known)")
            }
        }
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

    private mutating func readUser(_ text: Substring?) throws(StoreError) {
        guard let text else { return }
        let parts = text.split(separator: ":", maxSplits: 1, omittingEmptySubsequences: false)
        guard let user = parts[0].percentDecoded, !user.isEmpty,
            let password = parts.count == 2 ? parts[1].percentDecoded : ""
        else {
            throw Self.invalid("the user or password is invalid; escape special characters as %XX")
        }
        self.user = user
        self.password = password
    }

    private static func endpoints(_ text: Substring) throws(StoreError) -> [String] {
        var endpoints: [String] = []
        for part in text.split(separator: ",", omittingEmptySubsequences: false) {
            let isAddress = part.hasPrefix("[")
            let host = isAddress ? part.prefix { $0 != "]" } + "]" : part.prefix { $0 != ":" }
            let port = part.dropFirst(host.count)
            let letters = host.utf8.allSatisfy {
                isNameByte($0) || isAddress && ":[]".utf8.contains($0)
            }
            guard !host.isEmpty, letters, port.isEmpty || port.hasPrefix(":") else {
                throw invalid("\"\(part)\" is not a valid host:port")
            }
            let number = port.isEmpty ? 2_379 : UInt16(port.dropFirst())
            guard let number, number > 0 else {
                throw invalid("the port of \"\(part)\" must be from 1 to 65535")
            }
            endpoints.append("\(host):\(number)")
        }
        return endpoints
    }

    /// Validates a key prefix: one word or a path of words; two stores must not be nested in each
    /// other.
    private static func prefix(_ text: Substring) throws(StoreError) -> String {
        let segments = text.split(separator: "/", omittingEmptySubsequences: false)
        let isValid = segments.allSatisfy { !$0.isEmpty && $0.utf8.allSatisfy(isNameByte) }
        guard isValid, text.utf8.count <= 200 else {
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

    /// The components of the URL, before validation.
    private struct URLParts {
        let scheme: Substring
        let user: Substring?
        let hosts: Substring
        let path: Substring
        private let query: Substring

        init(_ text: String) throws(StoreError) {
            scheme = text.prefix { $0 != ":" }
            guard text.hasPrefix("etcd://") || text.hasPrefix("etcds://") else {
                throw invalid("this is not an etcd:// URL")
            }
            let rest = text[scheme.endIndex...].dropFirst(3)
            let queryStart = rest.firstIndex(of: "?")
            query = queryStart.map { rest[rest.index(after: $0)...] } ?? ""
            let location = rest[..<(queryStart ?? rest.endIndex)]
            // A password may hold an `@`, but no host does.
            let at = location.lastIndex(of: "@")
            user = at.map { location[..<$0] }
            let address = at.map { location[location.index(after: $0)...] } ?? location
            let slash = address.firstIndex(of: "/") ?? address.endIndex
            hosts = address[..<slash]
            path = address[slash...].dropFirst()
        }

        func options() throws(StoreError) -> [(String, String)] {
            try query.split(separator: "&").map { part throws(StoreError) in
                let name = part.prefix { $0 != "=" }
                guard name != part, let value = part[name.endIndex...].dropFirst().percentDecoded
                else { throw invalid("an option after the ? is not of the form name=value") }
                return (String(name), value)
            }
        }
    }
}

extension Substring {
    /// The string with `%XX` escapes decoded; `nil` if one is malformed or the result is not UTF-8.
    fileprivate var percentDecoded: String? {
        var bytes: [UInt8] = []
        var rest = utf8[...]
        while let byte = rest.popFirst() {
            guard byte == UInt8(ascii: "%") else {
                bytes.append(byte)
                continue
            }
            let digits = String(decoding: rest.prefix(2), as: UTF8.self)
            guard digits.utf8.count == 2, let value = UInt8(digits, radix: 16) else { return nil }
            bytes.append(value)
            rest = rest.dropFirst(2)
        }
        return String(validating: bytes, as: UTF8.self)
    }
}

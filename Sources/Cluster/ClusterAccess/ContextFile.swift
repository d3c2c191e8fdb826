// Named cluster contexts: master URLs, certificate authority and credentials.

internal import Documents
package import Vocabulary

/// A user's connection settings for one cluster.
package struct ClusterContext: Equatable, Sendable {
    private enum Key: String {
        case urls, tenant, token, authority
        case tokenFile = "token_file"
    }

    /// The master URLs, in the order in which they are tried.
    package var urls: [String]
    package var tenant: String?
    package var token: String?
    package var tokenFile: String?
    /// The PEM certificate authorities that verify the masters, or `nil` to use the system's.
    package var authority: String?

    package init(
        urls: [String],
        tenant: String? = nil,
        token: String? = nil,
        authority: String? = nil
    ) {
        self.urls = urls
        self.tenant = tenant
        self.token = token
        self.authority = authority
    }

    init(_ value: Value) {
        let fields = KeyedMapping<Key>(value)
        urls = (fields[.urls]?.array ?? []).compactMap(\.string)
        tenant = fields[.tenant]?.string
        token = fields[.token]?.string
        tokenFile = fields[.tokenFile]?.string
        authority = fields[.authority]?.string
    }

    /// The context as stored in the file, including the token.
    package var value: Value {
        let fields: KeyedMapping<Key> = [
            .urls: .of(urls), .tenant: tenant.map(Value.string), .token: token.map(Value.string),
            .tokenFile: tokenFile.map(Value.string), .authority: authority.map(Value.string),
        ]
        return fields.value
    }
}

/// The user's saved cluster connections in `contexts.json`, which only its owner may read.
package struct ContextFile: Equatable, Sendable {
    private enum Key: String { case current, contexts }

    package var current: String?
    package var contexts: [String: ClusterContext] = [:]

    package init() {}

    /// Parses the format of ``bytes``, tolerating manual edits; returns `nil` if it is invalid.
    package init?(_ bytes: [UInt8]) {
        guard let value = ifValid({ try JSON.parse(Array(TextFileDecoder.read(bytes).utf8)) })
        else {
            return nil
        }
        let fields = KeyedMapping<Key>(value)
        guard let named = fields[.contexts]?.object else { return nil }
        current = fields[.current]?.string
        contexts = named.mapValues { ClusterContext($0) }
    }

    package var bytes: [UInt8] {
        let fields: KeyedMapping<Key> = [
            .contexts: .object(contexts.mapValues(\.value)), .current: current.map(Value.string),
        ]
        let bytes = JSON.bytes(fields.value, pretty: true)
        return bytes.last == 0x0A ? bytes : bytes + [0x0A]
    }

    /// Adds `context` as the current one, and returns its name: `name`, or `name-2` and so on.
    package mutating func add(_ context: ClusterContext, like name: String) -> String {
        var free = name
        for number in 2... {
            guard contexts[free] != nil else { break }
            free = "\(name)-\(number)"
        }
        contexts[free] = context
        current = free
        return free
    }
}

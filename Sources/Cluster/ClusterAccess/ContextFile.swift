// Named clusters: where their masters are, how they are recognised, and how to sign in.

internal import Documents
package import Vocabulary

/// One cluster as its user knows it.
package struct ClusterContext: Equatable, Sendable {
    /// Masters in the order they are asked.
    package var urls: [String]
    package var tenant: String?
    package var token: String?
    package var tokenFile: String?
    /// The authorities that its masters are trusted by, in PEM; `nil`: the system's.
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
        urls = (value["urls"]?.array ?? []).compactMap(\.string)
        tenant = value["tenant"]?.string
        token = value["token"]?.string
        tokenFile = value["token_file"]?.string
        authority = value["authority"]?.string
    }

    /// As the file has it, with the token.
    package var value: Value {
        var fields: [String: Value] = ["urls": .array(urls.map { .string($0) })]
        fields["tenant"] = tenant.map { .string($0) }
        fields["token"] = token.map { .string($0) }
        fields["token_file"] = tokenFile.map { .string($0) }
        fields["authority"] = authority.map { .string($0) }
        return .object(fields)
    }
}

/// `contexts.json`, which only its owner may read.
package struct ContextFile: Equatable, Sendable {
    package var current: String?
    package var contexts: [String: ClusterContext] = [:]

    package init() {}

    /// Reads ``bytes``, also if somebody has mended them by hand; `nil` if they are something else.
    package init?(_ bytes: [UInt8]) {
        guard let value = try? JSON.parse(Array(SavedText.read(bytes).utf8)),
            let named = value["contexts"]?.object
        else { return nil }
        current = value["current"]?.string
        contexts = named.mapValues { ClusterContext($0) }
    }

    package var bytes: [UInt8] {
        var fields: [String: Value] = ["contexts": .object(contexts.mapValues(\.value))]
        fields["current"] = current.map { .string($0) }
        let bytes = JSON.bytes(.object(fields), pretty: true)
        return bytes.last == 0x0A ? bytes : bytes + [0x0A]
    }

    /// Adds `context` as the current one, and answers its name: `name`, or `name-2` and so on.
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

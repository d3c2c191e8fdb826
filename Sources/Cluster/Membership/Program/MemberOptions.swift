// The options that nodes and masters share.

package import CommandTable
package import Platform
package import Vocabulary

/// The startup options of every member; each `MemberSettings` property is available here too.
@dynamicMemberLookup
package struct MemberOptions: Sendable {
    package static let shared: [Option] =
        storeOptions + [
            .text(
                "name",
                "NAME",
                "This member's name, unique in the cluster; {host} is the host's name ({host})"
            ),
            dataOption,
            .text(
                "listen",
                "HOST:PORT",
                "The address to serve HTTP on (127.0.0.1:0, any free port)"
            ),
            .text(
                "gossip",
                "HOST:PORT",
                "The address to listen on for gossip, UDP and TCP (127.0.0.1:0)"
            ),
            .text(
                "advertise",
                "HOST:PORT",
                """
                The gossip IP address and port that others connect to; auto uses the host's address
                """
            ),
            .text(
                "advertise-http",
                "HOST:PORT",
                "The HTTP address, or only the port, that others connect to (as in --listen)"
            ),
            .repeated(
                "join",
                "HOST:PORT",
                "Gossip address of another member, or a DNS name for several"
            ),
            .filePath(
                "cluster-key-file",
                "The cluster key (rota-master key generate), or another member's keys file"
            ),
            .repeated(
                "compat",
                "NAME",
                "Also serve a compatible API: xxl-job, xcron, dkron or ping"
            ),
            .text(
                "log-level",
                "LEVEL",
                "debug, info, warning or error (info)",
                from: .choices(["debug", "info", "warning", "error"])
            ),
        ] + TLSSettings.options + ProxySettings.options

    /// The options that give the store's URL: directly, or in a file if it contains a password.
    package static let storeOptions: [Option] = [
        configOption,
        .text("store", "URL", "The shared store, as in sqlite:///var/lib/rota/store.db"),
        .filePath("store-file", "A file with the store's URL, if that contains a password"),
    ]

    package static let dataOption = Option.folderPath(
        "data",
        "The folder for this member's data; created if missing"
    )

    package static let configOption = Option.filePath(
        "config",
        "A file of NAME = VALUE settings (the installed one, if no store or data folder is given)"
    )

    package let settings: MemberSettings
    package let logLevel: DaemonLog.Level

    package subscript<Setting>(dynamicMember path: KeyPath<MemberSettings, Setting>) -> Setting {
        settings[keyPath: path]
    }

    package init(_ invocation: Invocation) throws(MemberError) {
        let name = try Self.name(invocation.text("name"))
        let dataFolder = try Self.required("data", "as in --data /var/lib/rota", invocation)
        let storeURL = try Self.storeURL(invocation)
        let listen = try Self.address("listen", invocation)
        let gossip = try Self.address("gossip", invocation)
        let keyFile = try Self.required(
            "cluster-key-file",
            "create one with rota-master key generate > cluster.key",
            invocation
        )
        var settings = MemberSettings(
            name: name,
            dataFolder: dataFolder,
            storeURL: storeURL,
            keyRing: try Self.key(at: keyFile)
        )
        settings.store = FileSetting(storeURL, path: invocation.text("store-file"))
        settings.keyFile = keyFile
        (settings.listen, settings.gossip) = (listen, gossip)
        guard SocketAddress(gossip) != nil else {
            throw .invalid("gossip", gossip, "Use an IP address and port, as in 0.0.0.0:8473")
        }
        settings.join = invocation.texts("join")
        if let invalid = settings.join.first(where: { SocketAddress.split($0) == nil }) {
            throw .invalid("join", invalid, "Write HOST:PORT, as in web1:8473")
        }
        settings.advertise = try invocation.text("advertise").map(Self.advertised)
        settings.advertisedHTTP = try invocation.text("advertise-http").map(Self.advertisedHTTP)
        settings.proxy = try ProxySettings(invocation)
        settings.tls = try TLSSettings(invocation)
        for word in invocation.texts("compat").flatMap({ $0.split(separator: ",") }) {
            guard let name = CompatName(rawValue: String(word.trimmed)) else {
                throw .invalid("compat", String(word), "Write xxl-job, xcron, dkron or ping")
            }
            settings.compat.insert(name)
        }
        settings.timings = try Self.timings()
        self.settings = settings
        logLevel = invocation.text("log-level").flatMap(DaemonLog.Level.init(word:)) ?? .info
    }

    private static func timings() throws(MemberError) -> Timings {
        let text = ProcessVariables.value(of: Timings.variable) ?? ""
        guard let timings = Timings(overriding: text) else {
            throw MemberError(
                """
                \(Timings.variable) is \(text.quoted). Unset it, or use a value such as \
                missing-worker=5s
                """
            )
        }
        return timings
    }

    /// The name that `--name` stands for on this host.
    package static func name(_ given: String?) throws(MemberError) -> NodeName {
        let name = (given ?? "{host}").replacing("{host}", with: Machine.hostName.lowercased())
        guard ObjectKey.isValid(name: name), name.utf8.count <= 63 else {
            throw MemberError(
                "--name is \"\(name)\". Write a-z, 0-9 and . _ / - , at most 63 characters"
            )
        }
        return NodeName(name)
    }

    private static func advertised(_ text: String) throws(MemberError) -> String {
        guard text == "auto" else {
            if SocketAddress(text) != nil { return text }
            let advice = "Use auto, or an IP address and port, as in 192.0.2.7:8473"
            throw .invalid("advertise", text, advice)
        }
        guard let address = Machine.addresses.first else {
            throw MemberError(
                "--advertise is auto, but this host has no address yet. Check with: ip address"
            )
        }
        return address.description
    }

    private static func advertisedHTTP(
        _ text: String
    ) throws(MemberError) -> (host: String?, port: UInt16) {
        if let port = UInt16(text), port > 0 { return (nil, port) }
        // Gossip carries addresses of up to 255 bytes.
        guard let (host, port) = SocketAddress.split(text), port > 0, TLSSettings.isHost(host),
            SocketAddress(text)?.isWildcard != true, text.utf8.count <= 255
        else {
            throw .invalid("advertise-http", text, "Write PORT or HOST:PORT, as in 192.0.2.7:46501")
        }
        return (host, port)
    }

    /// The store's URL, as given by ``storeOptions``.
    package static func storeURL(_ invocation: Invocation) throws(MemberError) -> String {
        guard let path = invocation.text("store-file") else {
            return try required("store", "as in sqlite:///var/lib/rota/store.db", invocation)
        }
        guard invocation.text("store") == nil else {
            throw MemberError("--store and --store-file cannot be used together. Remove one")
        }
        return try setting("store-file", in: path)
    }

    /// Reads a setting that is kept in the file at `path` because it may contain a password.
    ///
    /// Releases up to 0.1.0 removed whitespace from the value. This throws if an SQLite database
    /// exists only at the path without whitespace, to avoid starting with an empty store.
    package static func setting(_ option: String, in path: String) throws(MemberError) -> String {
        let text = try MemberError.blaming("\(option) \(path)") {
            try TextFileDecoder.oneLine(try FileStore.read(path, limit: 4_096))
        }
        let scheme = "sqlite://"
        guard text.hasPrefix(scheme), text.contains(where: \.isWhitespace) else { return text }
        let formerURL = text.filter { !$0.isWhitespace }
        let file = String(text.dropFirst(scheme.count))
        let oldFile = String(formerURL.dropFirst(scheme.count))
        guard !FileStore.exists(file), FileStore.exists(oldFile) else { return text }
        throw MemberError(
            "--\(option) \(path) names \(file), which does not exist, but \(oldFile) does: earlier "
                + "releases removed spaces from the path. Write \(formerURL), or stop all members "
                + "and move the database"
        )
    }

    private static func required(
        _ option: String,
        _ remedy: String,
        _ invocation: Invocation
    ) throws(MemberError) -> String {
        guard let text = invocation.text(option), !text.isEmpty else {
            throw MemberError("--\(option) is missing: \(remedy)")
        }
        return text
    }

    private static func address(
        _ option: String,
        _ invocation: Invocation
    ) throws(MemberError) -> String {
        let text = invocation.text(option) ?? "127.0.0.1:0"
        guard SocketAddress.split(text) != nil else {
            throw MemberError(
                "--\(option) is \"\(text)\". Write HOST:PORT, as in 127.0.0.1:8471 or [::1]:8471"
            )
        }
        return text
    }

    package static func key(at path: String) throws(MemberError) -> KeyRing {
        try MemberError.blaming("cluster-key-file") {
            try KeyRing(file: try FileStore.read(path, limit: KeyRing.fileLimit))
        }
    }
}

/// Why a member cannot start, in one sentence.
package struct MemberError: Error, Equatable, Sendable, CustomStringConvertible {
    package let description: String

    package init(_ description: String) {
        self.description = description
    }

    /// Reports that `value` is not valid for `option`, with `advice` on what to write instead.
    package static func invalid(_ option: String, _ value: String, _ advice: String) -> Self {
        Self("--\(option) is \(value.quoted). \(advice)")
    }

    /// Runs `work` and attributes any error to `option`, so that its line in a file can be named.
    package static func blaming<Result>(
        _ option: String,
        _ work: () throws -> Result
    ) throws(MemberError) -> Result {
        do { return try work() } catch { throw MemberError("--\(option): \(error)") }
    }
}

extension Option {
    package static func filePath(_ name: String, _ help: String) -> Self {
        .text(name, "FILE", help, from: .files)
    }

    package static func folderPath(_ name: String, _ help: String) -> Self {
        .text(name, "FOLDER", help, from: .files)
    }
}

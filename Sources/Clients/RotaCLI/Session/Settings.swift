// Resolves settings in order of precedence: flags, environment, context file, defaults.

package import ClusterAccess
package import CommandTable
internal import Platform
package import Vocabulary

/// The effective settings for one invocation of the program.
package struct Settings: Sendable {
    private static let clusterVariables: [EnvironmentVariable] = [
        .url, .token, .tokenFile, .tenant, .authorityFile,
    ]

    package let contextName: String?
    package let cluster: ClusterContext
    /// Whether the masters are a context's, so that commands may also use its ``KnownMasters``.
    let learnsMasters: Bool
    /// The API token, or a read error that fails only the commands that need a token.
    package let token: Result<String?, Failure>
    /// Whether the tenant comes from `--tenant`, and not from the environment or a context.
    package let isTenantNamed: Bool
    package let format: OutputFormat
    package let verbosity: Verbosity
    package let styler: Styler
    package let stderrStyler: Styler

    package init(_ invocation: Invocation, system: CommandEnvironment) throws(Failure) {
        isTenantNamed = invocation.text(GlobalOption.tenant) != nil
        format = OutputFormat(invocation)
        if let word = invocation.text(GlobalOption.output), ["dot", "svg"].contains(word),
            !["graph", "tree"].contains(invocation.path.last)
        {
            throw .usage(
                "Only graphs can be printed as \(word)",
                next: "rota job graph JOB -o \(word)"
            )
        }
        let unlessQuiet: Verbosity = invocation.has(GlobalOption.verbose) ? .verbose : .normal
        verbosity = invocation.has(GlobalOption.quiet) ? .quiet : unlessQuiet
        let color = invocation.text(GlobalOption.color)
        styler = Styler(option: color, system: system, stream: .output)
        stderrStyler = Styler(option: color, system: system, stream: .errors)
        let file = try ContextFile.usable(in: system)
        let system = Self.system(system, for: invocation)
        (contextName, cluster) = try Self.cluster(invocation, file, system)
        learnsMasters = contextName != nil && Self.masters(invocation, system) == nil
        token = Result { [cluster] () throws(Failure) in try Self.token(invocation, cluster, system)
        }
    }

    /// Creates quiet settings for a command's internal requests to `cluster`.
    init(reaching cluster: ClusterContext, in system: CommandEnvironment) throws(Failure) {
        contextName = nil
        learnsMasters = false
        self.cluster = cluster
        token = .success(
            try cluster.tokenFile.map { path throws(Failure) in try Self.token(in: path, system) }
                ?? cluster.token
        )
        isTenantNamed = false
        format = .table
        verbosity = .quiet
        styler = Styler(option: "never", system: system, stream: .output)
        stderrStyler = styler
    }

    /// Whether a command describes its work for people; `--quiet` and other formats prevent that.
    var describesWork: Bool { format.isForPeople && verbosity != .quiet }

    /// Describes the cluster that commands use by default, or returns `nil` if it is `context`.
    func otherCluster(than context: ClusterContext, in system: CommandEnvironment) -> String? {
        guard system.variable(.context) != DevContextFile.contextName else { return nil }
        if let url = system.variable(.url) { return url.withoutCredentials }
        let file = ifAvailable { try ContextFile.usable(in: system) } ?? ContextFile()
        let name = system.variable(.context) ?? file.current
        guard name.flatMap({ file.contexts[$0] }) != context else { return nil }
        return name.map { "context \($0)" } ?? ClusterContext.standard.urls[0]
    }

    /// Returns `system` without the variables that conflict with using the local test cluster.
    private static func system(
        _ system: CommandEnvironment,
        for invocation: Invocation
    ) -> CommandEnvironment {
        // Ignore the variable: it may name the context that `rota dev` is about to create.
        guard invocation.path != Dev.command.path else { return system.without([.context]) }
        let named = invocation.text(GlobalOption.context) ?? system.variable(.context)
        // A user who selects the dev context must not reach a cluster named by their variables.
        let conflictsWithDev = named == DevContextFile.contextName && system.variable(.url) != nil
        return conflictsWithDev ? system.without(clusterVariables) : system
    }

    /// Returns the selected context's name, and its connection with flags and variables applied.
    private static func cluster(
        _ invocation: Invocation,
        _ file: ContextFile,
        _ system: CommandEnvironment
    ) throws(Failure) -> (String?, ClusterContext) {
        let named = invocation.text(GlobalOption.context) ?? system.variable(.context)
        let name = named ?? file.current
        var cluster = ClusterContext.standard
        if let name {
            guard let found = file.contexts[name] else {
                let near = name.nearest(among: file.contexts.keys.sorted())
                let suggestion = near.map { "--context \($0)" } ?? "rota context list"
                let next = name == DevContextFile.contextName ? "rota dev" : suggestion
                throw Failure(.notFound, "There is no context \(name.quoted)", next: next)
            }
            cluster = found
        }
        if let urls = masters(invocation, system) {
            let given = try ClusterContext.urls(in: urls)
            // Never send a context's token to masters outside that context.
            if !Set(given).isSubset(of: cluster.urls) {
                cluster.token = nil
                cluster.tokenFile = nil
                // Its CA is kept only if the user has named the context.
                if named == nil { cluster.authority = nil }
            }
            cluster.urls = given
        }
        cluster.tenant =
            invocation.text(GlobalOption.tenant) ?? system.variable(.tenant) ?? cluster.tenant
        if let path = invocation.text(GlobalOption.authorityFile)
            ?? system.variable(.authorityFile)
        {
            cluster.authority = try authority(in: path, system)
        }
        return (name, cluster)
    }

    /// The masters' URLs that a flag or a variable gives.
    private static func masters(_ invocation: Invocation, _ system: CommandEnvironment) -> String? {
        // In `channel add`, the last --url is the channel's, and must never receive the token.
        var urls = invocation.texts(GlobalOption.url)
        if invocation.path == ["channel", "add"] { urls = Array(urls.dropLast()) }
        return urls.last ?? system.variable(.url)
    }

    /// Reads the CA certificates in the PEM file at `path`.
    private static func authority(
        in path: String,
        _ system: CommandEnvironment
    ) throws(Failure) -> String {
        let bytes = try system.input(path)
        guard let text = ifValid({ try TextFileDecoder.read(bytes) }),
            text.contains("-BEGIN CERTIFICATE-"),
            !text.contains("PRIVATE KEY-")
        else {
            throw Failure(
                "\(path.sanitized) is not a PEM file containing only certificates",
                next: "use a copy of /etc/rota/authority.pem from any node or master"
            )
        }
        return text
    }

    private static func token(
        _ invocation: Invocation,
        _ cluster: ClusterContext,
        _ system: CommandEnvironment
    ) throws(Failure) -> String? {
        if let path = invocation.text(GlobalOption.tokenFile) { return try token(in: path, system) }
        if let token = system.variable(.token) { return String(token.trimmed) }
        if let path = system.variable(.tokenFile) { return try token(in: path, system) }
        if let token = cluster.token { return token }
        guard let path = cluster.tokenFile else { return nil }
        return try token(in: path, system)
    }

    /// The token in the file at `path`, or from standard input for `-`.
    package static func token(
        in path: String,
        _ system: CommandEnvironment
    ) throws(Failure) -> String {
        let bytes = try system.input(path)
        if path != "-", let mode = system.files.mode(of: path), mode & 0o077 != 0 {
            throw .exposed(path, holding: "a token", mode: mode)
        }
        let token: String
        do throws(TextFileError) {
            token = try TextFileDecoder.oneLine(bytes)
        } catch {
            throw Failure("\(path) holds no token", why: error.sentence)
        }
        guard !token.isEmpty, token.utf8.allSatisfy({ (0x21...0x7E).contains($0) }) else {
            throw Failure(
                "\(path) holds no token",
                why: "A token is one line of ASCII characters without spaces."
            )
        }
        return token
    }
}

extension TextFileError {
    /// The description, capitalized and with a final period.
    package var sentence: String {
        let text = description
        return text.prefix(1).uppercased() + text.dropFirst() + "."
    }
}

extension CommandEnvironment {
    /// The bytes of the file at `path`, or of standard input for `-`; at most 16 MiB.
    package func input(_ path: String) throws(Failure) -> [UInt8] {
        guard path == "-" else {
            return try Failure.wrapping { try files.read(path) }
        }
        var bytes: [UInt8] = []
        while true {
            let part = try Failure.wrapping { try terminal.read(limit: 65_536) }
            if part.isEmpty { return bytes }
            bytes += part
            guard bytes.count <= 16 << 20 else {
                throw Failure("standard input is longer than 16 MiB")
            }
        }
    }
}

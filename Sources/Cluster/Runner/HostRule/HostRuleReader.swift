// Parses a host rule, which has one keyword and its values per line.

internal import Manifests
internal import Vocabulary

/// What is wrong with a host's rule, where, and what to write instead.
package struct HostRuleError: Error, Equatable, Sendable, CustomStringConvertible {
    package let path: String
    /// The line number; `nil` if the error concerns the whole file.
    package let line: Int?
    package let problem: String

    package var description: String {
        "\(path)\(line.map { ", line \($0)" } ?? ""): \(problem)"
    }
}

/// Parses the text of a host rule.
///
/// Empty lines and text after `#` are ignored. A keyword may be repeated to add values. Unknown
/// keywords are errors, because a partly understood rule allows too much.
package struct HostRuleReader {
    package static let limit = 65_536  // The maximum size of a rule file, in bytes.

    private enum Keyword: String, CaseIterable {
        case user, program, directory, database, limit, nice
        case newPrivileges = "new-privileges"
        case jobFiles = "job-files"
        case serve, tenant, image, mount, cluster, namespace
        case hostNetwork = "host-network"
        case advice, isolation

        var usage: String {
            switch self {
            case .user: "write names of users, such as user backup www-data"
            case .program:
                """
                write program paths such as /usr/bin/rsync, or folders ending in /, such as \
                /opt/jobs/
                """
            case .directory: "write paths of folders such as /srv"
            case .limit:
                "write limit, then memory, cpu, processes, files or file_size, then the maximum"
            case .database:
                "write names of data sources in /etc/odbc.ini, such as database warehouse"
            case .nice: "write the lowest niceness a task may have, such as nice -5"
            case .newPrivileges: "write new-privileges no to keep tasks from gaining privileges"
            case .jobFiles: "write job-files yes to let jobs include their own files"
            case .image:
                "write images such as alpine:3.20, or a prefix such as registry.example/shop/"
            case .mount: "write host paths such as /srv/out, or /srv/in:ro for read-only"
            case .cluster:
                """
                write cluster NAME kubeconfig FILE [CONTEXT], or cluster NAME https://HOST:PORT \
                AUTHORITY-FILE TOKEN-FILE
                """
            case .namespace: "write namespaces with their clusters, such as prod/shop"
            case .hostNetwork: "write host-network no to keep containers off the host's network"
            case .advice:
                """
                write the text to show when a run is refused, such as `advice ask the platform \
                team`
                """
            case .isolation: "write isolation none if all who edit jobs are trusted with this host"
            case .serve: "write names of tenants, such as serve shop bank"
            case .tenant:
                "write tenant shop user rota-shop, or tenant shop secrets /etc/rota/secrets/shop"
            }
        }

        /// Whether finding this keyword among a line's values means that two lines were joined.
        ///
        /// The other keywords could be names of users or data sources.
        var isUnambiguous: Bool {
            ![.user, .serve, .tenant, .image, .mount, .cluster, .namespace, .advice, .isolation]
                .contains(self)
        }
    }

    /// The keyword that follows a tenant's name.
    private enum TenantKeyword: String {
        case user, secrets, image, mount, namespace
    }

    /// Characters that some programs treat as line breaks and others do not.
    private static let lineEnds: Set<Unicode.Scalar> = [
        "\u{B}", "\u{C}", "\r", "\u{85}", "\u{2028}", "\u{2029}",
    ]

    private let path: String
    private var rule = HostRule()
    private var line = 0

    package static func read(_ text: String, path: String) throws(HostRuleError) -> HostRule {
        var reader = Self(path: path)
        reader.rule.origin = path
        for line in TextFileDecoder.lines(in: text) {
            reader.line += 1
            try reader.checkCharacters(of: line)
            let tokens = line.prefix { $0 != "#" }.split { $0.isWhitespace }.map(String.init)
            guard let word = tokens.first else { continue }
            try reader.apply(word, Array(tokens.dropFirst()))
        }
        return reader.rule
    }

    /// Rejects invisible characters, and ambiguous line breaks that could hide a rule in a comment.
    private func checkCharacters(of line: Substring) throws(HostRuleError) {
        let comment = line.unicodeScalars.firstIndex(of: "#") ?? line.endIndex
        let invalid =
            line[..<comment].unicodeScalars.first { $0 != " " && $0 != "\t" && $0.isInvisible }
            ?? line[comment...].unicodeScalars.first(where: Self.lineEnds.contains)
        guard let invalid else { return }
        throw error(
            """
            this line contains the invisible character \(String(invalid).escapingInvisibles); \
            retype the line
            """
        )
    }

    private mutating func apply(_ first: String, _ values: [String]) throws(HostRuleError) {
        guard let word = Keyword(rawValue: first) else {
            let words = Keyword.allCases.map(\.rawValue)
            let nearest = words.min { $0.editDistance(to: first) < $1.editDistance(to: first) }
            let meant = nearest.flatMap { $0.editDistance(to: first) <= 2 ? $0 : nil }
            let advice =
                meant.map { "did you mean \($0)?" } ?? "write \(words.joined(separator: ", "))"
            throw error("there is no rule \"\(first)\": \(advice)")
        }
        guard !values.isEmpty else { throw error("\(first) has no value; \(word.usage)") }
        // A keyword with a value after it suggests two joined lines, except on lines that hold
        // tenant names or free text.
        let second = values.dropLast().first { Keyword(rawValue: $0)?.isUnambiguous == true }
        if let second, ![.serve, .tenant, .advice].contains(word) {
            throw error("\(second) is on the same line as \(first); move it to a new line")
        }
        switch word {
        case .advice: rule.advice = values.joined(separator: " ")
        case .user: rule.users = (rule.users ?? []) + (try users(values))
        case .program: rule.programs = (rule.programs ?? []) + (try paths(word, values))
        case .directory: rule.directories = (rule.directories ?? []) + (try folders(word, values))
        case .database: rule.databases = (rule.databases ?? []) + values
        case .limit: try parseLimit(values)
        case .nice: rule.lowestNiceness = try number(first, values, in: -20...19)
        case .newPrivileges: rule.allowsNewPrivileges = try isYes(word, values)
        case .jobFiles: rule.allowsJobFiles = try isYes(word, values)
        case .image: rule.images += try images(values)
        case .mount: rule.mounts += try mounts(values)
        case .cluster: try parseCluster(values)
        case .namespace: rule.sites += try sites(values)
        case .hostNetwork: rule.allowsHostNetwork = try isYes(word, values)
        case .isolation:
            _ = try parse(word, values) { $0 == "none" ? $0 : nil }
            rule.admitsSharing = true
        case .serve: try parseServed(values)
        case .tenant: try parseTenant(values)
        }
    }

    private func users(_ values: [String]) throws(HostRuleError) -> [String] {
        let invalid = values.first { $0.contains { "/:,*!".contains($0) } }
        guard let invalid else { return values }
        throw error("\"\(invalid)\" is not a valid user name; \(Keyword.user.usage)")
    }

    /// Converts each of `values`, or throws with the usage of `word` at the first invalid one.
    private func parse<Item>(
        _ word: Keyword,
        _ values: [String],
        by convert: (String) -> Item?
    ) throws(HostRuleError) -> [Item] {
        try values.map { value throws(HostRuleError) in
            if let item = convert(value) { return item }
            throw error("\(word.rawValue) is \"\(value)\"; \(word.usage)")
        }
    }

    private func images(_ values: [String]) throws(HostRuleError) -> [ImagePattern] {
        try parse(.image, values) { Keyword(rawValue: $0) == nil ? ImagePattern($0) : nil }
    }

    private mutating func parseCluster(_ values: [String]) throws(HostRuleError) {
        if (3...4).contains(values.count), PodSite.isName(values[0]), values[1] == "kubeconfig" {
            let path = try paths(.cluster, [values[2]])[0]
            rule.clusters[values[0]] = .kubeconfig(path: path, context: values.dropFirst(3).first)
            return
        }
        guard values.count == 4, PodSite.isName(values[0]), values[1].hasPrefix("https://") else {
            throw error("invalid cluster line; \(Keyword.cluster.usage)")
        }
        let files = try paths(.cluster, Array(values[2...]))
        rule.clusters[values[0]] = .token(
            address: values[1],
            authorityFile: files[0],
            tokenFile: files[1]
        )
    }

    private func sites(_ values: [String]) throws(HostRuleError) -> [PodSite] {
        try values.map { value throws(HostRuleError) in
            let site = try parse(.namespace, [value]) { PodSite($0) }[0]
            if rule.cluster(named: site.cluster) != nil { return site }
            let usage = Keyword.cluster.usage
            throw error("cluster \(site.cluster) is not defined above this line; \(usage)")
        }
    }

    private func mounts(_ values: [String]) throws(HostRuleError) -> [Mount] {
        // A rule names only paths on the host, so a different target is invalid.
        try parse(.mount, values) { Mount($0).flatMap { $0.source == $0.target ? $0 : nil } }
    }

    private func folders(_ word: Keyword, _ values: [String]) throws(HostRuleError) -> [String] {
        try paths(word, values.map { $0.count > 1 && $0.hasSuffix("/") ? "\($0.dropLast())" : $0 })
    }

    private func paths(_ word: Keyword, _ values: [String]) throws(HostRuleError) -> [String] {
        try parse(word, values) { value in
            let isProgramFolder = word == .program && value.hasSuffix("/")
            let path = isProgramFolder ? String(value.dropLast()) : value
            return value == "/" || HostRule.isNormalized(path) ? value : nil
        }
    }

    private func check(tenant: String, after word: Keyword) throws(HostRuleError) {
        guard !ObjectKey.isValid(name: tenant) else { return }
        throw error("\"\(tenant)\" is not a valid tenant name; \(word.usage)")
    }

    private mutating func parseServed(_ values: [String]) throws(HostRuleError) {
        for name in values { try check(tenant: name, after: .serve) }
        guard let served = ServedTenants(only: (rule.served.names ?? []).union(values)) else {
            throw error(
                "the tenant names after serve exceed the \(ServedTenants.byteLimit) bytes that a "
                    + "node can advertise; list fewer"
            )
        }
        rule.served = served
    }

    private mutating func parseTenant(_ values: [String]) throws(HostRuleError) {
        guard values.count >= 3, let keyword = TenantKeyword(rawValue: values[1]) else {
            let text = values.joined(separator: " ")
            throw error("tenant is \"\(text)\"; \(Keyword.tenant.usage)")
        }
        let name = values[0]
        let given = Array(values.dropFirst(2))
        try check(tenant: name, after: .tenant)
        var own = rule.tenants[name] ?? HostRule.TenantRule()
        switch keyword {
        case .secrets: own.secretFolders += try folders(.tenant, given)
        case .image: own.images += try images(given)
        case .namespace: own.sites += try sites(given)
        case .mount: own.mounts += try mounts(given)
        case .user where given.dropLast().contains(TenantKeyword.secrets.rawValue):
            throw error(
                """
                the keyword secrets is on the same line as user; begin a new line with tenant \
                \(name) secrets
                """
            )
        case .user: own.users += try users(given)
        }
        rule.tenants[name] = own
    }

    private mutating func parseLimit(_ values: [String]) throws(HostRuleError) {
        guard values.count == 2 else {
            throw error("limit takes two values; \(Keyword.limit.usage)")
        }
        let name = values[0]
        let value = values[1]
        switch name {
        case "memory": rule.limits.memory = try size(name, value)
        case "file_size": rule.limits.fileSize = try size(name, value)
        case "processes":
            rule.limits.processes = try number(name, [value], in: Limits.taskProcesses)
        case "files":
            rule.limits.files = try number(name, [value], in: Limits.taskFiles)
        case "cpu":
            guard let time = DurationText.parse(value), time >= .seconds(1) else {
                throw error("limit cpu is \"\(value)\"; write a duration such as 90s or 1h")
            }
            rule.limits.cpuTime = time
        default:
            throw error("there is no limit \"\(name)\"; \(Keyword.limit.usage)")
        }
    }

    private func size(_ name: String, _ value: String) throws(HostRuleError) -> Int {
        guard let size = SizeText.parse(value), size >= Limits.taskMemory.lowerBound else {
            let least = SizeText.format(Limits.taskMemory.lowerBound)
            throw error(
                "limit \(name) is \"\(value)\"; write a size such as 2GB, at least \(least)"
            )
        }
        return size
    }

    private func number(
        _ word: String,
        _ values: [String],
        in range: ClosedRange<Int>
    ) throws(HostRuleError) -> Int {
        guard values.count == 1, let number = Int(values[0]), range.contains(number) else {
            let bounds = "\(range.lowerBound) to \(range.upperBound)"
            let text = values.joined(separator: " ")
            throw error("\(word) is \"\(text)\"; write a whole number from \(bounds)")
        }
        return number
    }

    private func isYes(_ word: Keyword, _ values: [String]) throws(HostRuleError) -> Bool {
        let text = values.joined(separator: " ")
        if text == "yes" || text == "no" { return text == "yes" }
        throw error("\(word.rawValue) is \"\(text)\"; write yes or no")
    }

    private func error(_ problem: String) -> HostRuleError {
        HostRuleError(path: path, line: line, problem: problem)
    }
}

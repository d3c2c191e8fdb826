// Resolves the names given to a command, and suggests corrections for unknown ones.

internal import API
internal import CommandTable
internal import Vocabulary

extension Session {
    /// Returns the session with names normalized by ``bareName(_:of:)``, and runs resolved to ids.
    func resolvingNames() async throws(Failure) -> Self {
        var resolved: [NameArgument: String] = [:]
        for (given, noun) in nameArguments {
            resolved[given] =
                if case .runOrJob(let choice) = noun, !KillCommands.namesJobs(invocation) {
                    try await choice.id(for: given.word, self)
                } else if case .runOrJob = noun {
                    try await bareName(given.word, of: .job)
                } else { try await bareName(given.word, of: noun) }
        }
        let renamed = invocation.mappingNames(in: RotaTable.table) { resolved[$0] ?? $0.word }
        return modified(self) { $0.invocation = renamed }
    }

    /// Returns `word` without the kind prefix that `-o name` adds, as in `job/etl/orders`.
    ///
    /// The prefix stays if an object has that full name, or matches it as a pattern.
    ///
    /// - Throws: If the lookup of such an object fails.
    func bareName(_ word: String, of noun: Noun) async throws(Failure) -> String {
        if word.hasPrefix("!"), !word.hasPrefix("!!") {
            return "!" + (try await bareName(String(word.dropFirst()), of: noun))
        }
        guard let name = Self.withoutPrefix(word, of: noun) else { return word }
        guard noun.hasChosenNames else { return name }
        // Keep the prefix of a pattern: `pool/db*` stripped to `db*` could select other pools. Only
        // job commands strip it, for compatibility.
        let isOfJobs = invocation.path.first == Noun.job.word
        if NamePattern(name).hasWildcard, !isOfJobs { return word }
        let exists = try await ignoring(.notFound, .notAllowed) {
            try await matchesExistingName(word, noun)
        }
        return exists == true ? word : name
    }

    private func matchesExistingName(_ word: String, _ noun: Noun) async throws(Failure) -> Bool {
        let pattern = NamePattern(word)
        if pattern.hasWildcard {
            return try await noun.names(with: pattern.literal, self).contains {
                pattern.matches($0.word)
            }
        }
        guard noun == .job else {
            return try await noun.names(with: word, self).contains { $0.word == word }
        }
        _ = try await api.get(Endpoints.job(word))  // This throws if there is no such job.
        return true
    }

    /// Adds the closest existing name to `failure` as a suggestion, if it is a not-found error.
    func suggesting(on failure: Failure) async -> Failure {
        guard failure.code == .notFound, failure.next?.hasPrefix(Self.suggestionPrefix) != true
        else {
            return failure
        }
        let message = failure.message.lowercased()
        let words = nameArguments
        for (given, noun) in words {
            let name = Self.withoutPrefix(given.word, of: noun) ?? given.word
            guard words.count == 1 || message.contains(name.lowercased()) else { continue }
            let beginning = String(name.prefix(3))
            let names = await ifAvailable {
                try await noun.names(with: beginning, limit: PageLimits.items, self).map(\.word)
            }
            guard let names, !names.contains(name) else { continue }
            if let near = name.nearest(among: names) {
                return failure.withHint("\(Self.suggestionPrefix) \(near.sanitized)?")
            }
            if failure.next == nil { return failure.withHint(noun.listCommand) }
        }
        return failure
    }

    /// The opening words of a suggestion, which masters use too.
    private static let suggestionPrefix = "Did you mean"

    /// The object names on the command line with their kinds, in a deterministic order.
    private var nameArguments: [(given: NameArgument, noun: Noun)] {
        invocation.nameArguments(in: RotaTable.table).sorted {
            ($0.kind, $0.word) < ($1.kind, $1.word)
        }
        .compactMap { word in Noun(.names(of: word.kind)).map { (word, $0) } }
    }

    private static func withoutPrefix(_ word: String, of noun: Noun) -> String? {
        let prefix = noun.prefixes.first { word.hasPrefix("\($0)/") && word != "\($0)/" }
        return prefix.map { String(word.dropFirst($0.count + 1)) }
    }
}

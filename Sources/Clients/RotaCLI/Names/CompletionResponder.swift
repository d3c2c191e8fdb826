internal import CommandTable
internal import Vocabulary

/// Prints the shell's completion candidates for a partial command line.
enum CompletionResponder {
    /// Marks an argument that completes to the field names of a tenant's spec, without a master.
    static let tenantKeys = "tenant key"

    private static let limit = 200

    static func print(_ words: [String], in system: CommandEnvironment) async {
        // A first pass finds which kind of name is needed, so that only that kind is fetched.
        var wanted: String?
        _ = RotaTable.table.complete(words) { kind in
            wanted = kind
            return []
        }
        var found: [CompletionWord] = []
        if let wanted {
            found = await ifAvailable { try await names(of: wanted, after: words, system) } ?? []
        }
        var seen: Set<String> = [""]  // This drops empty words along with duplicates.
        found.removeAll { !seen.insert($0.word).inserted }
        let completion = RotaTable.table.complete(words) { _ in found }
        system.print(completion.lines.map { $0.sanitizedKeepingTab + "\n" }.joined())
    }

    private static func names(
        of kind: String,
        after words: [String],
        _ system: CommandEnvironment
    ) async throws(Failure) -> [CompletionWord] {
        if kind == TimeOption.completionKind {
            return ([TimeReader.nowKeyword] + TimeReader.days.map(\.key)).map { CompletionWord($0) }
        }
        if let patch = patch(withKeys: kind) {
            // Bash splits `KEY=VALUE` at the equals sign, and the word after it is not a key.
            return words.dropLast().last == "=" ? [] : patch.keys
        }
        // The command `status` is only a placeholder, with which the options can be parsed.
        guard let noun = Noun(.names(of: kind)),
            case .run(let plain)? = ifValid({
                try RotaTable.table.parse(["status"] + connectionOptions(in: words))
            })
        else { return [] }
        // Complete contexts without a session, so that the user can switch away from a broken one.
        guard noun != .context else { return try Contexts.names(in: system) }
        let session = try Session(plain, system: system)
        return try await noun.names(with: words.last ?? "", limit: limit, session)
    }

    /// Returns the `--tenant`, `--context` and `--url` options in `words`, with their values.
    private static func connectionOptions(in words: [String]) -> [String] {
        // Bash splits `--tenant=shop` at the equals sign, and the last word is still incomplete.
        let pieces = words.dropLast().flatMap { (word: String) -> [Substring] in
            word.hasPrefix("--") ? word.split(separator: "=", maxSplits: 1) : [word[...]]
        }
        let typed = pieces.filter { $0 != "=" }.map(String.init)
        let names = [GlobalOption.tenant, GlobalOption.context, GlobalOption.url].map {
            "--\($0.name)"
        }
        return zip(typed, typed.dropFirst()).filter { names.contains($0.0) }.flatMap { [$0, $1] }
    }

    /// Returns the source of `KEY=` completions, or `nil` if `kind` does not stand for field names.
    private static func patch(withKeys kind: String) -> SpecPatch? {
        guard kind != tenantKeys else { return .ofTenants }
        return ObjectNoun.all.first { $0.keysKind == kind }.map(SpecPatch.init)
    }
}

extension String {
    /// The sanitized string, keeping the tab between a candidate and its summary.
    fileprivate var sanitizedKeepingTab: String {
        split(separator: "\t", maxSplits: 1).map { String($0).sanitized }.joined(separator: "\t")
    }
}

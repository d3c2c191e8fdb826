// What a shell is told when it asks what may come next.

internal import CommandTable
internal import Vocabulary

/// Answers a shell that asks what may come next.
enum CompletionAnswer {
    /// The kind of names that the table of a tenant's fields knows, without a master.
    static let tenantKeys = "tenant key"

    private static let limit = 200

    static func print(_ words: [String], in world: World) async {
        // Which kind of names is wanted, if any; only those are asked for.
        var wanted: String?
        _ = RotaTable.table.complete(words) { kind in
            wanted = kind
            return []
        }
        var found: [CompletionWord] = []
        if let wanted {
            found = await ifAvailable { try await names(of: wanted, after: words, world) } ?? []
        }
        var seen: Set<String> = [""]
        found.removeAll { !seen.insert($0.word).inserted }
        let completion = RotaTable.table.complete(words) { _ in found }
        world.print(completion.lines.map { $0.plainButTabs + "\n" }.joined())
    }

    private static func names(
        of kind: String,
        after words: [String],
        _ world: World
    ) async throws(Failure) -> [CompletionWord] {
        if kind == TimeOption.word {
            return ([TimeReader.present] + TimeReader.days.map(\.key)).map { CompletionWord($0) }
        }
        if let patch = patch(withKeys: kind) {
            // Bash parts `KEY=VALUE` at the sign, and what follows that is no key.
            return words.dropLast().last == "=" ? [] : patch.keys
        }
        guard let noun = Noun(.names(of: kind)),
            case .run(let plain)? = ifValid({
                try RotaTable.table.parse(["status"] + place(in: words))
            })
        else { return [] }
        // Whoever has a context that is wrong, and so no session, needs another one.
        guard noun != .context else { return try Contexts.names(in: world) }
        return try await noun.names(
            with: words.last ?? "",
            limit: limit,
            Session(plain, world: world)
        )
    }

    /// The options among `words` that say whose names are meant, each with its value.
    private static func place(in words: [String]) -> [String] {
        // Bash parts `--tenant=shop` at the sign, and the last word is not whole yet.
        let pieces = words.dropLast().flatMap { (word: String) -> [Substring] in
            word.hasPrefix("--") ? word.split(separator: "=", maxSplits: 1) : [word[...]]
        }
        let typed = pieces.filter { $0 != "=" }.map(String.init)
        let names = [GlobalOption.tenant, GlobalOption.context, GlobalOption.url].map {
            "--\($0.name)"
        }
        return zip(typed, typed.dropFirst()).filter { names.contains($0.0) }.flatMap { [$0, $1] }
    }

    private static func patch(withKeys kind: String) -> SpecPatch? {
        guard kind != tenantKeys else { return .ofTenants }
        return ObjectNoun.all.first { $0.keysWord == kind }.map(SpecPatch.init)
    }
}

extension String {
    /// ``plain``, but for the tab that divides a candidate from its summary.
    fileprivate var plainButTabs: String {
        split(separator: "\t", maxSplits: 1).map { String($0).plain }.joined(separator: "\t")
    }
}

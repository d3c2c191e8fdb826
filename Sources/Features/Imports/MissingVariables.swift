// Variables that a job had under its own scheduler, and would not have under Rota.

internal import Vocabulary

/// Finds the texts that would run with a hole in them: without DIR, `rm -r "$DIR/"` clears `/`.
struct MissingVariables {
    /// Those that are known by name.
    var names: Set<String> = []
    /// Of sources whose names the export does not tell: how those names begin, and the source.
    var unlisted: [(prefix: String, source: String)] = []
    /// Those that the job has all the same.
    var kept: Set<String> = []
    /// Whether a text goes to a shell as it is, so that what it sets counts.
    ///
    /// Kubernetes and systemd fill in variables before any shell has set them.
    var isScript = false

    /// Why a job cannot have `texts`; `nil` if none of them names a missing variable.
    func refusal(of texts: [String]) -> String? {
        guard !names.isEmpty || !unlisted.isEmpty else { return nil }
        let uses = texts.map(VariableUses.init)
        let named = Set(uses.flatMap { isScript ? $0.needed : $0.read })
            .intersection(names).subtracting(kept)
        if !named.isEmpty { return Self.sentence(named, "which the job would not have") }
        let inherited = Set(uses.flatMap(\.inherited)).subtracting(kept)
        for (prefix, source) in unlisted {
            let suspects = inherited.filter { $0.hasPrefix(prefix) }
            if !suspects.isEmpty { return Self.sentence(suspects, "which may come from \(source)") }
        }
        return nil
    }

    /// The first few of `names`, for a sentence.
    static func list(_ names: some Collection<String>) -> String {
        names.sorted().prefix(5).map { String($0.prefix(60)) }.joined(separator: ", ")
            + (names.count > 5 ? " and \(names.count - 5) more" : "")
    }

    private static func sentence(_ names: Set<String>, _ clause: String) -> String {
        "it names \(list(names)), \(clause); write the value into this file, or write the job "
            + "yourself with secrets"
    }
}

extension Translation {
    /// Refuses each of `paths` whose text names a missing variable.
    mutating func refuse(_ paths: [String], naming missing: MissingVariables) {
        for path in paths {
            if let reason = missing.refusal(of: texts(at: path)) { refuse(path, reason) }
        }
    }

    /// The text at `path`, or those of a list there.
    func texts(at path: String) -> [String] {
        self[path].map { ($0.array ?? [$0]).compactMap(\.scalar) } ?? []
    }
}

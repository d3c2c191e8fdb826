// Variables that a job had under its own scheduler, and would not have under Rota.

internal import Vocabulary

/// Finds references to variables that would be unset: without DIR, `rm -r "$DIR/"` clears `/`.
struct MissingVariables {
    /// The missing variables whose names are known.
    var names: Set<String> = []
    /// Sources whose variable names the export does not list, each with the prefix of those names.
    var unlisted: [(prefix: String, source: String)] = []
    /// The variables that the job still has after the import.
    var kept: Set<String> = []
    /// Whether the text goes to a shell unchanged, so that its own assignments count.
    ///
    /// Kubernetes and systemd expand variables before any shell has set them.
    var isScript = false

    /// The reason to refuse `texts`, or `nil` if none of them references a missing variable.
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

    /// The first few `names`, formatted for a message.
    static func list(_ names: some Collection<String>) -> String {
        let shown = names.sorted().prefix(5).map { String($0.prefix(60)) }
        let more = names.count > shown.count ? " and \(names.count - shown.count) more" : ""
        return shown.joined(separator: ", ") + more
    }

    private static func sentence(_ names: Set<String>, _ clause: String) -> String {
        "it uses \(list(names)), \(clause); write the value into this file, or create the job "
            + "manually with secrets"
    }
}

extension Translation {
    /// Refuses each of `paths` whose text names a missing variable.
    mutating func refuse(_ paths: [String], naming missing: MissingVariables) {
        for path in paths {
            if let reason = missing.refusal(of: texts(at: path)) { refuse(path, reason) }
        }
    }

    /// The string at `path`, or the strings of a list there.
    func texts(at path: String) -> [String] {
        self[path].map { ($0.array ?? [$0]).compactMap(\.scalar) } ?? []
    }
}

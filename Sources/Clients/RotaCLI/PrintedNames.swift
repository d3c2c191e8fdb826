// Names as `-o name` prints them, `job/etl/orders`, taken wherever a name is.

internal import API
internal import ClusterAccess
internal import CommandTable
internal import Manifests
internal import Platform
internal import Vocabulary

/// Takes the kind off the names that a command is given, so that what one prints another reads.
enum PrintedNames {
    /// The session with plain names; something that is really called `job/…` keeps its name.
    static func understood(_ session: Session) async -> Session {
        var plain: [NamingWord: String] = [:]
        for word in session.invocation.namingWords(in: RotaTable.table) {
            guard let name = withoutKind(word) else { continue }
            if await !exists(word, session) { plain[word] = name }
        }
        guard !plain.isEmpty else { return session }
        let invocation = session.invocation.mappingNames(in: RotaTable.table) { word in
            plain[word] ?? word.word
        }
        return session.with(invocation)
    }

    /// What is left of the word without its kind, or `nil` if it has none.
    private static func withoutKind(_ word: NamingWord) -> String? {
        // Logs are those of a run, or of a job's newest one.
        let kinds = word.kind == "run" ? ["run", "job"] : [word.kind]
        for kind in kinds where word.word.hasPrefix("\(kind)/") {
            let name = word.word.dropFirst(kind.count + 1)
            return name.isEmpty ? nil : String(name)
        }
        return nil
    }

    private static func exists(_ word: NamingWord, _ session: Session) async -> Bool {
        if let kind = ManifestKind(rawValue: word.kind) {
            return await exists(word.word, of: kind, session)
        }
        switch word.kind {
        case "node":
            let nodes = (try? await session.api.list(Endpoints.nodes())) ?? []
            return nodes.contains { $0.name.text == word.word }
        case "context":
            let file = try? ContextFile.read(in: session.world)
            return file?.contexts[word.word] != nil
        case _:
            return false
        }
    }

    /// Masters of release 0.2.0 show no single pool, and jobs are too many to list.
    private static func exists(
        _ name: String,
        of kind: ManifestKind,
        _ session: Session
    ) async -> Bool {
        guard kind != .job else {
            return (try? await session.api.get(Endpoints.job(name))) != nil
        }
        let objects = (try? await session.api.objects(of: kind)) ?? []
        return objects.contains { $0.head.name == name }
    }
}

// The manifests that the options -f name: files, folders, standard input.

internal import CommandTable
internal import Platform
internal import Vocabulary

/// Reads manifests, and keeps what it left out on the way, so that nothing is left out in silence.
struct ManifestFiles {
    private static let endings = [".yaml", ".yml", ".json"]
    /// So many names are told one by one.
    private static let shownNames = 10

    private let session: Session
    private(set) var manifests: [Value] = []
    /// Files in folders that do not end as manifests do.
    private var leftOut: [String] = []
    /// Where each manifest was met first.
    private var sources: [String: String] = [:]

    /// The manifests of all `-f`, each checked for what the API needs to find it.
    static func read(_ session: Session) throws(Failure) -> [Value] {
        let paths = session.invocation.texts("file")
        guard !paths.isEmpty else {
            throw .usage(
                "-f is missing: a manifest, a folder of them, or -",
                next: "rota apply -f jobs/"
            )
        }
        var files = Self(session)
        for path in paths { try files.add(path) }
        files.tellLeftOut()
        return files.manifests
    }

    private init(_ session: Session) {
        self.session = session
    }

    private mutating func add(_ path: String) throws(Failure) {
        let before = manifests.count
        for file in try files(under: path) { try readManifests(in: file) }
        // What came to nothing on its way here must not read as a wish for an empty list.
        guard manifests.count > before else { throw nothing(in: path) }
    }

    private func nothing(in path: String) -> Failure {
        let source = path == "-" ? "standard input" : path.plain
        let isPruning = session.invocation.flag("prune")
        let danger = isPruning ? ", and --prune would delete every job that is not named" : ""
        return Failure(
            .failed,
            "\(source) has no manifest; nothing was sent",
            why: "It is empty or all comments\(danger).",
            next: "rota export, to see what manifests look like; rota job rm, to delete jobs"
        )
    }

    private mutating func readManifests(in path: String) throws(Failure) {
        let found = try Wire.manifests(session.world.input(path), from: path).map {
            $0["kind"] == nil && $0["spec"] != nil ? $0.with(["kind": "job"]) : $0
        }
        for (index, manifest) in found.enumerated() {
            guard let kind = manifest["kind"]?.string, let name = manifest["name"]?.string,
                manifest["spec"]?.object != nil
            else {
                throw Failure(
                    .failed,
                    "\(path), document \(index + 1), is no manifest",
                    why: Self.whatIsMissing(in: manifest),
                    next: "rota export shows what they look like"
                )
            }
            let title = "\(kind)/\(name)"
            if let earlier = sources.updateValue(path, forKey: title) {
                throw Failure(.failed, "\(title) is in \(earlier) and again in \(path)".plain)
            }
        }
        manifests += found
    }

    /// A text that was indented with blanks that are none has all its members on one level.
    private static func whatIsMissing(in manifest: Value) -> String {
        let odd = (manifest.object ?? [:]).keys.sorted().first { name in
            name.unicodeScalars.contains { $0 != " " && $0.isInvisible }
        }
        guard let odd else { return "It needs kind, name and a mapping called spec." }
        return "It has a member \(odd.quoted): what cannot be seen in it is no blank. "
            + "Indent with spaces."
    }

    /// The path itself, or the manifests in the folder and those below it.
    private mutating func files(under path: String, depth: Int = 0) throws(Failure) -> [String] {
        let files = session.world.files
        guard path != "-", files.isFolder(path) else { return [path] }
        guard let names = files.names(in: path) else {
            throw Failure(
                .failed,
                "The folder \(path.plain) cannot be read",
                why: "What is in it would seem not to be there.",
                next: "ls -ld \(path.plain)"
            )
        }
        guard depth < 16 else {
            throw Failure(
                .failed,
                "\(path) is too deep",
                why: "Is there a link to a folder above it?"
            )
        }
        let base = path.hasSuffix("/") ? String(path.dropLast()) : path
        var found: [String] = []
        for name in names where !name.hasPrefix(".") {
            let full = "\(base)/\(name)"
            if files.isFolder(full) {
                found += try self.files(under: full, depth: depth + 1)
            } else if Self.endings.contains(where: { name.lowercased().hasSuffix($0) }) {
                found.append(full)
            } else {
                leftOut.append(full)
            }
        }
        guard depth > 0 || !found.isEmpty else {
            throw Failure(
                .failed,
                "\(path) has no manifests",
                why: "They end in .yaml, .yml or .json."
            )
        }
        return found
    }

    /// Names what was not read, and first what looks like a manifest if its jobs may be deleted.
    private func tellLeftOut() {
        let alike = leftOut.filter { path in
            let name = path.split(separator: "/").last.map { $0.lowercased() } ?? ""
            return Self.endings.contains { name.contains($0) }
        }
        let isPruning = session.invocation.flag("prune")
        if isPruning, !alike.isEmpty {
            session.note("Not read, so that --prune deletes their jobs: \(Self.list(alike))")
        }
        let others = isPruning ? leftOut.filter { !alike.contains($0) } : leftOut
        if !others.isEmpty { session.note("Not read: \(Self.list(others))") }
    }

    private static func list(_ paths: [String]) -> String {
        paths.map(\.plain).listed(atMost: shownNames)
    }
}

extension [String] {
    /// `a, b, c and 7 more`.
    func listed(atMost limit: Int) -> String {
        let further = count > limit ? " and \(count - limit) more" : ""
        return prefix(limit).joined(separator: ", ") + further
    }
}

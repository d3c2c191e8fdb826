// Loads the manifests given with -f, from files, folders or standard input.

internal import CommandTable
internal import Manifests
internal import Vocabulary

/// Reads manifests, and records every skipped file so that it can be reported.
struct ManifestFiles {
    private static let extensions = [".yaml", ".yml", ".json"]
    /// The maximum number of paths that a note lists.
    private static let shownNames = 10
    private static let depthLimit = 16

    let session: Session
    /// The manifests read; they may be incomplete, and must not be sent, if there are ``refusals``.
    private(set) var manifests: [Value] = []
    /// The file of each of ``manifests``, and its position in that file, starting at 1.
    private(set) var origins: [(path: String, document: Int)] = []
    /// The errors from reading manifests, each with its file.
    private(set) var refusals: [(path: String, failure: Failure)] = []
    /// Files in the given folders that lack a manifest extension.
    private var skipped: [String] = []
    /// The paths of the files attached to jobs.
    private var attached: Set<String> = []
    /// The file in which each manifest first appeared, keyed by the manifest's title.
    private var sources: [String: String] = [:]

    /// Returns the manifests of every `-f`, or throws the first error found while reading them.
    static func read(_ session: Session) throws(Failure) -> [Value] {
        let files = try load(session)
        if let first = files.refusals.first { throw first.failure }
        return files.manifests
    }

    /// Reads the manifests of every `-f`, collecting errors instead of stopping at the first.
    static func load(_ session: Session) throws(Failure) -> Self {
        let paths = session.invocation.texts("file")
        guard !paths.isEmpty else {
            throw .usage(
                "-f is missing: a manifest, a folder of them, or -",
                next: "rota apply -f jobs/"
            )
        }
        var files = Self(session: session)
        for path in paths {
            do { try files.add(path) } catch { files.refusals.append((path, error)) }
        }
        files.refuseAttachedManifests()
        files.dropAttachedFileErrors(except: paths)
        if files.refusals.isEmpty { files.reportSkipped() }
        return files
    }

    private mutating func add(_ path: String) throws(Failure) {
        let before = manifests.count + refusals.count
        for file in try files(under: path) {
            do { try readManifests(in: file) } catch { refusals.append((file, error)) }
        }
        // Accidentally empty input must not be taken as a request for an empty job list.
        guard manifests.count + refusals.count > before else { throw noManifestsFailure(in: path) }
    }

    private func noManifestsFailure(in path: String) -> Failure {
        let source = path == "-" ? "standard input" : path.sanitized
        let isPruning = session.invocation.flag("prune")
        let pruneWarning =
            isPruning ? ", and --prune would delete every job without a manifest" : ""
        return Failure(
            "\(source) has no manifest; nothing was sent",
            why: "It is empty or all comments\(pruneWarning).",
            next: "rota export, to see what manifests look like; rota job rm, to delete jobs"
        )
    }

    private mutating func readManifests(in path: String) throws(Failure) {
        let found = try Wire.manifests(session.system.input(path), from: path)
            .map { $0["kind"] == nil && $0["spec"] != nil ? $0.with(["kind": "job"]) : $0 }
            .map(Manifest.removingEmptyTenantName)
        for (index, manifest) in found.enumerated() {
            do throws(Failure) { try addManifest(manifest, document: index + 1, of: path) } catch {
                refusals.append((path, error))
            }
        }
    }

    private mutating func addManifest(
        _ manifest: Value,
        document: Int,
        of path: String
    ) throws(Failure) {
        let isNamed = manifest[.name]?.string != nil || Manifest.Subject(of: manifest) == .tenant
        guard manifest[.kind]?.string != nil, isNamed, manifest[.spec]?.object != nil else {
            throw Failure(
                "\(path), document \(document), is not a manifest",
                why: Self.whatIsMissing(in: manifest),
                next: "rota export, to see what manifests look like"
            )
        }
        let title = OutputFormat.title(of: manifest)
        if let earlier = sources[title] {
            throw Failure("\(title) is defined in \(earlier) and again in \(path)".sanitized)
        }
        sources[title] = path
        var attachments = AttachedFiles(manifest: path, files: session.system.files)
        let (spec, failures) = attachments.resolve(manifest[.spec] ?? .null)
        attached.formUnion(attachments.paths)
        for var failure in failures {
            failure.what = "\(title.sanitized): \(failure.what)"
            refusals.append((path, failure))
        }
        manifests.append(manifest.with([Manifest.Key.spec.rawValue: spec]))
        origins.append((path, document))
    }

    /// Rejects attached files that also parse as manifests, so that none becomes a job by accident.
    private mutating func refuseAttachedManifests() {
        for path in attached.intersection(sources.values).sorted() {
            let failure = Failure(
                "\(path.sanitized) is a manifest, but is also attached to a job",
                why:
                    "An attached file could be applied as a manifest by accident. Attach a "
                    + "copy whose name ends in .txt."
            )
            refusals.append((path, failure))
        }
    }

    /// Drops the errors from trying to read a job's attached YAML or JSON files as manifests.
    ///
    /// A note still names them, since one may be a broken manifest. Errors are kept for the paths
    /// in `given`, which the user passed directly to `-f`.
    private mutating func dropAttachedFileErrors(except given: [String]) {
        let onlyAttached = attached.subtracting(sources.values).subtracting(given)
        let unread = onlyAttached.intersection(refusals.map(\.path)).sorted()
        refusals.removeAll { onlyAttached.contains($0.path) }
        skipped.removeAll(where: onlyAttached.contains)
        guard !unread.isEmpty else { return }
        let pruneWarning =
            session.invocation.flag("prune") ? ", so --prune deletes any jobs in them" : ""
        session.printNote(
            "These files are attached to jobs, and were not read as "
                + "manifests\(pruneWarning): \(Self.list(unread))"
        )
    }

    /// Explains why `manifest` is invalid, and detects indentation with Unicode lookalike spaces.
    private static func whatIsMissing(in manifest: Value) -> String {
        let odd = (manifest.object ?? [:]).keys.sorted().first { name in
            name.unicodeScalars.contains { $0 != " " && $0.isInvisible }
        }
        guard let odd else {
            return "It needs a name and a spec, as in {name: hello, spec: {shell: echo hello}}."
        }
        return "The field name \(odd.quoted) contains an invisible character that is not a space. "
            + "Indent with ordinary spaces."
    }

    /// The path itself, or the manifests in the folder and those below it.
    private mutating func files(under path: String, depth: Int = 0) throws(Failure) -> [String] {
        let files = session.system.files
        guard path != "-", files.isFolder(path) else { return [path] }
        guard let names = files.names(in: path) else {
            throw Failure(
                "The folder \(path.sanitized) cannot be read",
                why:
                    "Every folder must be readable, or the manifests in it would seem to have been "
                    + "removed.",
                next: "ls -ld \(path.sanitized)"
            )
        }
        guard depth < Self.depthLimit else {
            throw Failure(
                "\(path) is nested too deeply",
                why: "Check for a symbolic link to a parent folder."
            )
        }
        let base = path.hasSuffix("/") ? String(path.dropLast()) : path
        var found: [String] = []
        for name in names where !name.hasPrefix(".") {
            let full = "\(base)/\(name)"
            if files.isFolder(full) {
                found += try self.files(under: full, depth: depth + 1)
            } else if Self.extensions.contains(where: { name.lowercased().hasSuffix($0) }) {
                found.append(full)
            } else {
                skipped.append(full)
            }
        }
        guard depth > 0 || !found.isEmpty else {
            throw Failure(
                "\(path) has no manifests",
                why: "Manifest file names must end in .yaml, .yml or .json."
            )
        }
        return found
    }

    /// Reports skipped files, starting with likely manifests whose jobs `--prune` would delete.
    private func reportSkipped() {
        let likelyManifests = skipped.filter { path in
            let name = path.split(separator: "/").last.map { $0.lowercased() } ?? ""
            return Self.extensions.contains { name.contains($0) }
        }
        let isPruning = session.invocation.flag("prune")
        if isPruning, !likelyManifests.isEmpty {
            session.printNote(
                "Not read for lack of a manifest extension, so --prune will "
                    + "delete the jobs they define: \(Self.list(likelyManifests))"
            )
        }
        let others = isPruning ? skipped.filter { !likelyManifests.contains($0) } : skipped
        if !others.isEmpty {
            session.printNote(
                "Not read, because the names do not end in .yaml, .yml or .json: "
                    + Self.list(others)
            )
        }
    }

    private static func list(_ paths: [String]) -> String {
        paths.map(\.sanitized).listed(atMost: shownNames)
    }
}

extension [String] {
    /// Joins up to `limit` elements, as in `a, b, c and 7 more`.
    func listed(atMost limit: Int) -> String {
        let further = count > limit ? " and \(count - limit) more" : ""
        return prefix(limit).joined(separator: ", ") + further
    }
}

// The draft of an object that is being edited, saved with the spec it is based on.

internal import API
internal import ClusterAccess
internal import Manifests
internal import Vocabulary

/// An object's editable draft and its base spec, stored in two adjacent files.
///
/// The base keeps an old draft from reverting changes that others have made since.
struct ObjectDraft {
    /// The prefix of a conflict marker line, which the user deletes after resolving the conflict.
    fileprivate static let conflictMarker = "# CONFLICT "

    let path: String
    private let kind: ManifestKind
    private let name: String
    private let session: Session
    private var base: Value

    /// Creates a new draft of `object`, replacing any saved draft.
    init(
        of object: AnyObjectView,
        _ kind: ManifestKind,
        named name: String,
        _ session: Session
    ) throws(Failure) {
        self.init(kind, name, base: object.spec, session)
        // Remove the old draft first: with a new base, it would revert all changes in between.
        try Failure.wrapping { [path] in try session.system.files.remove(path) }
        try writeBase()
        try session.write(header(object) + Wire.yaml(["spec": base]), to: path)
    }

    /// Loads the draft that was kept after a failed save.
    init(keptFor name: String, of kind: ManifestKind, _ session: Session) throws(Failure) {
        self.init(kind, name, base: .null, session)
        let files = session.system.files
        guard files.mode(of: path) != nil,
            let kept = ifSuccessful({ Wire.value(try files.read(basePath)) }),
            kept["name"]?.string == name, kept["cluster"]?.string == session.settings.cluster.key,
            let base = kept["base"]
        else {
            throw Failure(
                .notFound,
                "There is no saved draft of \(kind.rawValue)/\(name.sanitized)",
                why: "A draft for these masters and this tenant would be at \(path).",
                next: "rota \(kind.rawValue) edit \(name.sanitized)"
            )
        }
        self.base = base
    }

    private init(_ kind: ManifestKind, _ name: String, base: Value, _ session: Session) {
        self.kind = kind
        self.name = name
        self.base = base
        self.session = session
        var hash = StableHash()
        hash.add(session.settings.cluster.key)
        // Omit the kind for jobs, to match the draft file names of earlier releases.
        if kind != .job { hash.add(kind.rawValue) }
        // Names never contain a plus, so two names cannot map to the same file.
        let file = "edit-\(name.replacing("/", with: "+"))-\(String(hash.value, radix: 16)).yaml"
        path = "\(session.system.folders.state)/\(file)"
    }

    var resumeCommand: String { "rota \(kind.rawValue) edit \(name) --from-saved" }

    private var basePath: String { path + ".base" }

    func spec() throws(Failure) -> Value {
        let manifests: [Value]
        do throws(Failure) {
            manifests = try Wire.manifests(session.system.input(path), from: path)
        } catch {
            throw Failure(error.code, error.what, why: error.why, next: resumeCommand)
        }
        guard manifests.count == 1, let manifest = manifests.first, let spec = manifest[.spec]
        else {
            throw Failure(
                "\(path) must contain exactly one mapping with a spec",
                next: resumeCommand
            )
        }
        try Wire.checkNames(in: manifest, from: path, next: resumeCommand)
        return spec
    }

    /// Merges into the draft the changes that others have made to `object` since its base.
    ///
    /// A field that only one side changed takes that side's value. On a conflict the draft keeps
    /// its own value, and gets a marker line that shows the other and makes ``checkResolved()``
    /// throw. A draft that cannot be parsed is left for the user to fix.
    mutating func mergeChanges(_ object: AnyObjectView) throws(Failure) {
        let theirs = object.spec
        guard theirs != base, let mine = ifSuccessful({ try spec() }) else { return }
        var merge = SpecMerge()
        let merged = merge.merge(base: base, mine: mine, theirs: theirs) ?? .null
        let author = object.head.author.isEmpty ? "somebody" : object.head.author.sanitized
        var text = header(object)
        text += """
            # \(author) changed it in the meantime; their changes are merged into the fields you \
            did not edit.\n
            """
        // Keep the unresolved markers of earlier merges, unless a new one replaces them.
        for line in try conflictLines()
        where !merge.conflicts.contains(where: { $0.hasMarker(in: line) }) {
            text += line + "\n"
        }
        for conflict in merge.conflicts {
            text += Self.conflictMarker + conflict.describe(author)
            text += " Decide, then delete this line.\n"
        }
        // Write the draft first: if the base is not updated, the same merge is simply repeated.
        try session.write(text + Wire.yaml(["spec": merged]), to: path)
        base = theirs
        try writeBase()
    }

    /// Throws if the draft still has conflict markers.
    func checkResolved() throws(Failure) {
        let conflictLines = try conflictLines()
        guard let first = conflictLines.first else { return }
        throw Failure(
            .conflict,
            """
            You and another user both changed \(conflictLines.count.counted("field")) of \
            \(kind.rawValue)/\(name)
            """,
            why:
                "Resolve each conflict in \(path), then delete its marker line: \(first.sanitized)",
            next: resumeCommand
        )
    }

    func remove() {
        bestEffort { try session.system.files.remove(path) }
        bestEffort { try session.system.files.remove(basePath) }
    }

    private func conflictLines() throws(Failure) -> [String] {
        let bytes = try session.system.input(path)
        // `spec()` has already rejected a file that is not valid text.
        let lines = ifValid { try TextFileDecoder.lines(of: bytes) } ?? []
        // Markers may be indented only in the opening comments; below, such a line is script text.
        let opening = lines.prefix { $0.trimmed.isEmpty || $0.trimmed.hasPrefix("#") }
        return (opening.map { String($0.trimmed) } + lines[opening.endIndex...].map { String($0) })
            .filter { $0.hasPrefix(Self.conflictMarker) }
    }

    private func header(_ object: AnyObjectView) -> String {
        "# \(kind.rawValue)/\(name), version \(object.head.version). Save to change it.\n"
    }

    private func writeBase() throws(Failure) {
        let kept: Value = [
            "name": .string(name), "cluster": .string(session.settings.cluster.key), "base": base,
        ]
        try session.write(Wire.pretty(kept), to: basePath)
    }
}

/// A three-way merge of mappings, field by field.
struct SpecMerge {
    /// A field that both sides changed to different values.
    struct Conflict {
        let path: String
        let mine: Value?
        let theirs: Value?

        /// Whether `line` is an earlier conflict marker for the same field.
        func hasMarker(in line: String) -> Bool {
            line.hasPrefix("\(ObjectDraft.conflictMarker)\(path.sanitized): ")
        }

        func describe(_ author: String) -> String {
            let other = theirs.map { "set it to \(Wire.json($0))" } ?? "removed it"
            let own = mine.map { "you set it to \(Wire.json($0))" } ?? "you removed it"
            return "\(path): \(author) \(other); \(own).".sanitized
        }
    }

    private(set) var conflicts: [Conflict] = []

    /// Applies both sides' changes to `base`; `mine` wins a conflict, and `nil` is an absent field.
    mutating func merge(base: Value?, mine: Value?, theirs: Value?, path: String = "") -> Value? {
        if mine == theirs || theirs == base { return mine }
        if mine == base { return theirs }
        // Both sides differ. Only mappings can be merged; an absent base counts as an empty one.
        let baseMapping = base == nil ? [:] : base?.object
        guard let old = baseMapping, let own = mine?.object, let others = theirs?.object
        else {
            conflicts.append(Conflict(path: path, mine: mine, theirs: theirs))
            return mine
        }
        var members: [String: Value] = [:]
        for key in Set(own.keys).union(others.keys).sorted() {
            let inner = path.isEmpty ? key : "\(path).\(key)"
            members[key] = merge(base: old[key], mine: own[key], theirs: others[key], path: inner)
        }
        return .object(members)
    }
}

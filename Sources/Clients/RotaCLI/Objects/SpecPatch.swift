internal import CommandTable
internal import Documents
internal import Fields
internal import Manifests
internal import Vocabulary

/// Builds merge patches (RFC 7396) from the `KEY=VALUE` edits of `add` and `set`.
///
/// Each value is parsed by the `Shape` of its field in `fields`. Unknown names and values pass
/// through: a newer master may accept them, or will suggest a fix.
struct SpecPatch {
    /// The patch builder for tenants, which treats quotas and defaults as top-level keys.
    static let ofTenants = Self(
        fields: TenantSpec.table.descriptions.flatMap {
            $0.shape.fields.isEmpty ? [$0] : $0.shape.fields
        },
        example: "rota tenant set shop jobs=100 running=50"
    )

    private static let depthLimit = 8

    let fields: [FieldDescription]
    /// An example command line, shown when an edit is malformed.
    private(set) var example: String?

    /// A value that an edit assigns to one path; a nonempty mapping expands to its leaves.
    private struct Assignment {
        let edit: String
        let path: [String]
        let value: Value

        var leaves: [Self] {
            guard let members = value.object, !members.isEmpty else { return [self] }
            return members.sorted { $0.key < $1.key }
                .flatMap { Self(edit: edit, path: path + [$0.key], value: $0.value).leaves }
        }
    }

    /// Returns the patch for `edits`; dots address nested fields, and an empty value removes one.
    func make(_ edits: [String], warn: (String) -> Void = { _ in }) throws(Failure) -> Value {
        var all: [Assignment] = []
        for edit in edits { all += try assignment(of: edit, warn: warn).leaves }
        let parentPaths = Set(all.flatMap { leaf in leaf.path.indices.map { leaf.path[..<$0] } })
        var patch = Value.object([:])
        for leaf in all {
            let hasNestedEdit = parentPaths.contains(leaf.path[...])
            // An empty mapping adds nothing if another edit sets a key inside it.
            if hasNestedEdit, leaf.value.object != nil { continue }
            let fullPath = hasNestedEdit ? try fullPath(ofShort: leaf) : leaf.path
            patch.set(fullPath[...], to: leaf.value)
        }
        return patch
    }

    private func assignment(
        of edit: String,
        warn: (String) -> Void = { _ in }
    ) throws(Failure) -> Assignment {
        guard let equals = edit.firstIndex(of: "="), equals != edit.startIndex else {
            throw .usage("\(edit.quoted) is not an assignment. Write KEY=VALUE", next: example)
        }
        let (path, shape) = Shape.mapping(fields).member(at: edit[..<equals])
        guard path.count <= Self.depthLimit, !path.contains(where: \.isEmpty) else {
            throw .usage("\"\(edit[..<equals])\" is not a valid key. Write one like retries.limit")
        }
        var text = String(edit[edit.index(after: equals)...])
        if path == [JobSpec.scheduleField] {
            text = try JobNextCommand.cron(of: text, warn: warn)
        }
        try Self.refuseFileReference(text, at: path)
        let value = Self.legacyValue(of: text, at: path) ?? shape.value(typedAs: text)
        return Assignment(edit: edit, path: path, value: text.isEmpty ? .null : value)
    }

    /// Rejects `{file: PATH}`, which would otherwise be stored literally as the file's contents.
    private static func refuseFileReference(_ text: String, at path: [String]) throws(Failure) {
        guard text.hasPrefix("{"), let value = ifValid({ try YAML.parse(Array(text.utf8)).first })
        else {
            return
        }
        var named: String?
        var patch = Value.null
        patch.set(path[...], to: value)
        _ = FileReference.resolving(in: patch) { reference in  // Only finds the references.
            named = reference.path
            return nil
        }
        guard let named else { return }
        throw .usage(
            """
            job set cannot attach the file \(named.quoted). Pass its contents, or apply a manifest
            """,
            next: "rota job set JOB \"shell.files.NAME=$(cat FILE)\", and likewise shell.script"
        )
    }

    /// Returns the full path for a shorthand value when another edit sets a key in the same field.
    ///
    /// This lets `retries=3 retries.backoff=5s` set both; a patch cannot express other overlaps.
    private func fullPath(ofShort short: Assignment) throws(Failure) -> [String] {
        guard short.path.count == 1, case .field(let inner) = shortForm(of: short.path[0]),
            short.value != .null
        else {
            throw .usage(
                "\(short.edit.quoted) conflicts with an edit to one of its nested keys. Set them "
                    + "in separate commands"
            )
        }
        return short.path + [inner]
    }

    /// Returns the shorthand that the field `name` accepts in place of its mapping, if any.
    func shortForm(of name: String) -> ShortForm? { fields.first { $0.name == name }?.shortForm }

    /// Extends `patch` to preserve values that the current spec, `present`, has in shorthand.
    ///
    /// If the spec has `retries: 3`, the edit `retries.backoff=5s` must also send `retries.limit`,
    /// or a master of release 0.2.0 would drop the 3. Likewise, `after.b=failed` keeps the jobs
    /// that `after` gives as a name or a list, whereas `after={…}` replaces them.
    func completing(_ patch: Value, by edits: [String], of present: Value?) -> Value {
        let replaced = fields.filter { field in edits.contains { $0.hasPrefix(field.name + "=") } }
        let kept = replaced.removingShortForms(patch, of: present)
        return Shape.mapping(fields).completing(patch, of: kept)
    }

    /// Parses `null` (removal) and quoted strings in the text fields that 0.2.0 read as JSON.
    private static func legacyValue(of text: String, at path: [String]) -> Value? {
        let paths = [
            ["message", "key"], ["message", "attach"], ["shell", "shell"], ["http", "tls"],
        ]
        let isLink = path.first == "message" && path.dropLast().last == "links"
        guard isLink || paths.contains(where: path.starts(with:)),
            let value = Wire.value(text, as: .other), value == .null || value.string != nil
        else { return nil }
        return value
    }

    /// All keys for shell completion; a field that must be a mapping offers only its nested keys.
    var keys: [CompletionWord] {
        fields.flatMap { field in
            let inner = Self(fields: field.shape.withoutFileReferences.fields).keys
            let isMapping = field.shape.choices.count == 1 && !inner.isEmpty
            let own = CompletionWord("\(field.name)=", field.help.filter { $0 != "`" })
            return (isMapping ? [] : [own])
                + inner.map { CompletionWord("\(field.name).\($0.word)", $0.summary) }
        }
    }
}

extension SpecPatch {
    init(of noun: ObjectNoun) {
        self.init(fields: noun.kind.shape.fields, example: noun.exampleOf(.set))
    }
}

extension Shape {
    /// Splits a dotted `key` into a path and returns its shape, which is `.data` if unknown.
    fileprivate func member(at key: Substring) -> (path: [String], shape: Shape) {
        let entry = choices.lazy.compactMap(\.mapEntry).first
        // A string entry has no nested fields, so the dots are part of its name: `files.run.sh`.
        if let entry, entry.fields.isEmpty { return ([String(key)], entry) }
        let name = String(key.prefix { $0 != "." })
        let shape = entry ?? fields.first { $0.name == name }?.shape.withoutFileReferences ?? .data
        guard let dot = key.firstIndex(of: ".") else { return ([name], shape) }
        let rest = shape.member(at: key[key.index(after: dot)...])
        return ([name] + rest.path, rest.shape)
    }

    /// Parses `text` for this shape: as JSON if it is valid JSON, except in string fields.
    fileprivate func value(typedAs text: String) -> Value {
        if choices.allSatisfy({ $0.typing == .freeText || $0.typing == .null }) {
            return .string(text)
        }
        if let word = word(typedAs: text) { return .string(word) }
        // Durations in documents cannot use weeks, so convert them.
        if text.contains("w"), let length = DurationText.parseArgument(text),
            choices.contains(where: { if case .duration = $0 { true } else { false } })
        {
            return .string(DurationText.format(length))
        }
        let literal = Wire.value(text, as: literalContext)
        if let literal, literal == .null || literal.array != nil || literal.object != nil {
            return literal
        }
        // Split a comma-separated list of keywords, such as `mon,tue`.
        let parts = text.split(separator: ",").map(String.init)
        if parts.count > 1, parts.allSatisfy({ Shape.oneOf(entries).word(typedAs: $0) != nil }) {
            return .of(parts)
        }
        // Do not wrap text that starts with `[`: it is a malformed list for the master to reject.
        let simple = choices.filter { if case .mapping = $0 { false } else { true } }
        if simple.count == 1, case .list(let entry, count: _) = simple[0], !text.hasPrefix("[") {
            return [entry.value(typedAs: text)]
        }
        let takesNumbers = choices.contains { $0.typing == .literal }
        guard let literal, takesNumbers || literal.string != nil else { return .string(text) }
        return literal
    }

    /// How a scalar typed on the command line is parsed.
    private enum Typing {
        /// Taken verbatim, including any quotes.
        case freeText
        /// Parsed as a string, even if it is all digits.
        case phrase
        /// Parsed as a JSON literal.
        case literal
        case null
        /// The shape is not a scalar.
        case collection
    }

    private var typing: Typing {
        switch self {
        case .text, .scalar: .freeText
        case .word, .phrase, .duration, .instant: .phrase
        case .flag, .integer, .number, .size, .data: .literal
        case .null: .null
        case .list, .map, .mapping, .variants, .oneOf, .named, .patch: .collection
        }
    }

    /// The JSON parsing context, which decides whether a literal such as `2.0` keeps its spelling.
    private var literalContext: TextFields.Place {
        if case .data = self { return .data }
        // A map's keys are chosen by the user, and must not be mistaken for field names.
        return mapEntry != nil || entries.contains { $0.typing == .freeText } ? .texts : .other
    }

    private var mapEntry: Shape? {
        if case .map(let entry, count: _) = self { entry } else { nil }
    }
}

extension Value {
    /// Sets the value at `path`, creating intermediate mappings as needed.
    fileprivate mutating func set(_ path: ArraySlice<String>, to value: Value) {
        guard let first = path.first else {
            self = value
            return
        }
        var members = object ?? [:]
        // Make `members` uniquely referenced, so that it is mutated without a copy.
        self = .null
        members[first, default: [:]].set(path.dropFirst(), to: value)
        self = .object(members)
    }
}

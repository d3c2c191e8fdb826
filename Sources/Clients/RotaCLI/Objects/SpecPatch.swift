// The `KEY=VALUE` edits of `add` and `set`.

internal import CommandTable
internal import Documents
internal import Fields
internal import Manifests
internal import Vocabulary

/// Makes merge patches (RFC 7396) of documents that have these `fields`.
///
/// It refuses no name and no value: a newer master may know more, and says what was meant.
struct SpecPatch {
    /// Quotas and defaults stand beside a tenant's other fields.
    static let ofTenants = Self(
        fields: TenantSpec.table.descriptions.flatMap {
            $0.shape.fields.isEmpty ? [$0] : $0.shape.fields
        },
        example: "rota tenant set shop jobs=100 running=50"
    )

    private static let depthLimit = 8

    let fields: [FieldDescription]
    /// A command line with edits, for whoever has mistyped one.
    private(set) var example = ""

    /// A value that an edit puts at one path; a mapping counts as its members, unless it is empty.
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

    /// Dotted keys go into mappings; an empty value removes the member.
    func make(_ edits: [String], warn: (String) -> Void = { _ in }) throws(Failure) -> Value {
        var all: [Assignment] = []
        for edit in edits { all += try assignment(of: edit, warn: warn).leaves }
        let outer = Set(all.flatMap { one in one.path.indices.map { one.path[..<$0] } })
        var patch = Value.object([:])
        for one in all {
            let hasInner = outer.contains(one.path[...])
            if hasInner, one.value.object != nil { continue }
            let place = hasInner ? try place(ofShort: one) : one.path
            patch.set(place[...], to: one.value)
        }
        return patch
    }

    private func assignment(
        of edit: String,
        warn: (String) -> Void = { _ in }
    ) throws(Failure) -> Assignment {
        guard let equals = edit.firstIndex(of: "="), equals != edit.startIndex else {
            throw .usage(
                "\(edit.quoted) sets nothing. Write KEY=VALUE",
                next: example
            )
        }
        let (path, shape) = Shape.mapping(fields).member(at: edit[..<equals])
        guard path.count <= Self.depthLimit, !path.contains(where: \.isEmpty) else {
            throw .usage("\"\(edit[..<equals])\" is no key. Write one like retries.limit")
        }
        var text = String(edit[edit.index(after: equals)...])
        if path == [JobSpec.scheduleField] {
            text = try ScheduleQuestions.cron(of: text, warn: warn)
        }
        try Self.refuseFileReference(text, at: path)
        let value = Self.formerValue(of: text, at: path) ?? shape.value(typedAs: text)
        return Assignment(edit: edit, path: path, value: text.isEmpty ? .null : value)
    }

    /// `{file: PATH}` would become the file's text, which nobody means.
    private static func refuseFileReference(_ text: String, at path: [String]) throws(Failure) {
        guard text.hasPrefix("{"), let value = ifValid({ try YAML.parse(Array(text.utf8)).first })
        else {
            return
        }
        var named: String?
        var patch = Value.null
        patch.set(path[...], to: value)
        _ = FileReference.resolving(in: patch) { reference in
            named = reference.path
            return nil
        }
        guard let named else { return }
        throw .usage(
            "job set reads no file such as \(named.quoted). Give its text, or apply a manifest",
            next: "rota job set JOB \"shell.files.NAME=$(cat FILE)\", and likewise shell.script"
        )
    }

    /// Where a value belongs when another edit goes into the same field.
    ///
    /// So `retries=3 retries.backoff=5s` sets both; a patch has no way to say the other cases.
    private func place(ofShort short: Assignment) throws(Failure) -> [String] {
        guard short.path.count == 1, case .field(let inner) = shortForm(of: short.path[0]),
            short.value != .null
        else {
            throw .usage(
                "\(short.edit.quoted) and a key inside it would undo each other. "
                    + "Set them one by one"
            )
        }
        return short.path + [inner]
    }

    /// What the field `name` stands for where it is not written as its mapping.
    func shortForm(of name: String) -> ShortForm? { fields.first { $0.name == name }?.shortForm }

    /// The `patch` of these `edits` as it is sent for the `present` document.
    ///
    /// Masters of release 0.2.0 drop a short form that a patch goes into, so it is written out here
    /// too. `after.b=failed` adds to a name or a list, which `after={…}` replaces.
    func completing(_ patch: Value, by edits: [String], of present: Value?) -> Value {
        let whole = fields.filter { field in edits.contains { $0.hasPrefix(field.name + "=") } }
        return Shape.mapping(fields).completing(patch, of: whole.outlasting(patch, of: present))
    }

    /// The texts that release 0.2.0 has read as JSON: there `null` removes, and quotes go.
    private static func formerValue(of text: String, at path: [String]) -> Value? {
        let paths = [
            ["message", "key"], ["message", "attach"], ["shell", "shell"], ["http", "tls"],
        ]
        let isLink = path.first == "message" && path.dropLast().last == "links"
        guard isLink || paths.contains(where: path.starts(with:)),
            let value = Wire.value(text, as: .other), value == .null || value.string != nil
        else { return nil }
        return value
    }

    /// Every key as far as the tables know it, for a shell to offer.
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
    /// For the specs of a kind of object.
    init(of noun: ObjectNoun) {
        self.init(fields: noun.kind.shape.fields, example: noun.exampleOf(.set))
    }
}

extension Shape {
    /// The names in a dotted `key`, and the shape there: anything, where no table knows it.
    fileprivate func member(at key: Substring) -> (path: [String], shape: Shape) {
        let entry = choices.lazy.compactMap(\.mapEntry).first
        // Nothing can stand below a text, so the dots are part of its name: `files.run.sh`.
        if let entry, entry.fields.isEmpty { return ([String(key)], entry) }
        let name = String(key.prefix { $0 != "." })
        let shape = entry ?? fields.first { $0.name == name }?.shape.withoutFileReferences ?? .data
        guard let dot = key.firstIndex(of: ".") else { return ([name], shape) }
        let rest = shape.member(at: key[key.index(after: dot)...])
        return ([name] + rest.path, rest.shape)
    }

    /// What somebody means by `text` here: JSON where it reads as such, but text stays text.
    fileprivate func value(typedAs text: String) -> Value {
        if choices.allSatisfy({ $0.typing == .freeText || $0.typing == .null }) {
            return .string(text)
        }
        if let word = word(typedAs: text) { return .string(word) }
        // Documents have no weeks.
        if text.contains("w"), let length = DurationText.parseTyped(text),
            choices.contains(where: { if case .duration = $0 { true } else { false } })
        {
            return .string(DurationText.format(length))
        }
        let literal = Wire.value(text, as: placeOfLiterals)
        if let literal, literal == .null || literal.array != nil || literal.object != nil {
            return literal
        }
        // `mon,tue` is two of a list's words.
        let parts = text.split(separator: ",").map(String.init)
        if parts.count > 1, parts.allSatisfy({ Shape.oneOf(entries).word(typedAs: $0) != nil }) {
            return .of(parts)
        }
        // What begins like a list is a mistyped one, which the master will refuse.
        if case .list(let entry, count: _) = self, !text.hasPrefix("[") {
            return [entry.value(typedAs: text)]
        }
        let takesNumbers = choices.contains { $0.typing == .literal }
        guard let literal, takesNumbers || literal.string != nil else { return .string(text) }
        return literal
    }

    /// How a scalar of a shape is typed.
    private enum Typing {
        /// As it is, quotes and all.
        case freeText
        /// As text, even if it is all digits.
        case phrase
        /// As in JSON.
        case literal
        case null
        /// It has no scalars.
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

    /// Tells the reader of JSON where `2.0` has to keep its letters.
    private var placeOfLiterals: TextFields.Place {
        if case .data = self { return .data }
        // The names in a map are its writer's, and must not be taken for those of fields.
        return mapEntry != nil || entries.contains { $0.typing == .freeText } ? .texts : .other
    }

    private var mapEntry: Shape? {
        if case .map(let entry, count: _) = self { entry } else { nil }
    }
}

extension Value {
    /// This mapping with the member at `path` set, mappings on the way made.
    fileprivate mutating func set(_ path: ArraySlice<String>, to value: Value) {
        guard let first = path.first else {
            self = value
            return
        }
        var members = object ?? [:]
        // So that the mapping has one owner, and is changed without a copy.
        self = .null
        members[first, default: [:]].set(path.dropFirst(), to: value)
        self = .object(members)
    }
}

// Defines the commands `rota NOUN VERB` for one kind of object, such as jobs or pools.

internal import API
internal import CommandTable
internal import Fields
internal import Manifests
internal import Vocabulary

/// A spec type that customizes the commands generated from its field table.
protocol CommandCustomizingSpec: Document {
    /// Customizes `noun`, which arrives with the default help, list columns and verbs.
    static func describe(_ noun: inout ObjectNoun)
}

/// The commands of one object kind: the six common verbs, and any kind-specific ones.
///
/// Each ``ManifestKind`` has one; its spec can customize it as a ``CommandCustomizingSpec``.
struct ObjectNoun: Sendable {
    typealias Object = Encoded<AnyObjectView>

    /// The nouns of all kinds in help order, with jobs first.
    static let all = ([.job] + ManifestKind.allCases.filter { $0 != .job }).map(Self.init)

    let kind: ManifestKind
    /// A short description of the kind, for help.
    var summary: String
    /// The argument that names one object.
    var name: Argument
    /// The columns that `list` shows after the name.
    var columns: [ListColumn<Object>] = []
    /// The object name and the `KEY=VALUE` fields used in help examples.
    var example: (name: String, fields: [String])
    /// Kind-specific verbs, each of which replaces any common verb of the same name.
    var ownVerbs: [Verb] = []
    /// The options that select objects, in addition to names and patterns.
    var selectors: [Option] = []
    /// A hook that prints notes on one object, after `show` or `list`.
    var afterObject: @Sendable (Object, Session) async -> Void = { _, _ in }
    /// A hook that prints notes on the whole list, after `list`.
    var afterList: @Sendable ([Object], Session) async -> Void = { _, _ in }
    /// Returns the warning for the object `name` when the encrypted value of `field` is missing.
    var missingSecretWarning: @Sendable (_ name: String, _ field: String) -> String = { _, field in
        "it cannot send anything until its \(field) is set again"
    }

    init(_ kind: ManifestKind) {
        self.kind = kind
        summary = "The \(kind.plural) of a tenant"
        name = Argument("NAME", "The \(kind.rawValue)'s name", from: Noun.object(kind).source)
        let spec = Manifest.Subject.object(kind).exampleSpec.object ?? [:]
        example = ("main", spec.map { "\($0)=\($1.scalarText ?? Wire.json($1))" }.sorted())
        (kind.specType as? any CommandCustomizingSpec.Type)?.describe(&self)
    }

    /// The kind as it is typed in commands, such as `pool`.
    var word: String { kind.rawValue }

    var group: CommandGroup { CommandGroup(word, summary) }

    /// All commands of the kind, with the common ones first.
    var verbs: [Verb] {
        let common = CommonVerb.allCases.map { verb in
            ownVerbs.first { $0.command.path == [word, verb.rawValue] } ?? self.verb(verb)
        }
        return common + ownVerbs.filter { own in !common.contains { $0.command == own.command } }
    }

    /// Returns `name` prefixed with its kind, as in `pool/db`.
    func title(_ name: String) -> String { "\(word)/\(name)" }

    /// A command line for help: `verb`, the example's name, and the `rest`.
    func exampleLine(_ verb: CommonVerb, _ rest: [String] = []) -> String {
        (["rota", word, verb.rawValue, example.name] + rest).joined(separator: " ")
    }
}

extension ListColumn<ObjectNoun.Object> {
    /// The column for one field of the spec, which is shown as it is written.
    static func field<Spec: Document>(_: Spec.Type, _ path: PartialKeyPath<Spec>) -> Self {
        let name = Spec.name(of: path)
        let values = Spec.allowedValues(of: path)
        let heading = name.uppercased()
        return Self(values.isEmpty ? .elastic(heading) : .fixed(heading).of(values)) { object in
            object.spec[name]?.inOneLine
        }
    }
}

extension Value {
    /// The value on one line: `a, b` for a list, or `a=1, b=2` for a mapping.
    var inOneLine: String {
        let parts = array?.map(\.inOneLine) ?? object?.map { "\($0)=\($1.inOneLine)" }.sorted()
        return parts?.joined(separator: ", ") ?? scalarText ?? ""
    }
}

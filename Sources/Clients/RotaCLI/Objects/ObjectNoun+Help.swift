// Defines the arguments and help of the commands that all kinds of object share.
//
// An `ObjectNoun` is one kind, such as pools. Its `word` and a verb form a command: `pool add`.

internal import CommandTable
internal import Fields
internal import Manifests
internal import Vocabulary

extension ObjectNoun {
    static let fromSaved = Option.flag(
        "from-saved",
        "Resume editing the draft that was kept when an earlier edit failed"
    )

    static let selectionHelp =
        "Job names, patterns such as '*-backup', label:LABEL or owner:OWNER; '!TERM' excludes"

    /// The identifier by which shell completion looks up this kind's field names, as in `job key`.
    var keysKind: String { "\(word) key" }

    /// The `KEY=VALUE`s of `add` and `set`.
    var edits: Argument {
        Argument("KEY=VALUE", "A field and its value", count: .any, from: .names(of: keysKind))
    }

    /// The argument that takes any number of object names or patterns.
    var names: Argument {
        Argument(
            name.name,
            kind == .job
                ? Self.selectionHelp : "The \(kind.plural)' names, or patterns such as 'web1/*'",
            count: .any,
            from: name.source
        )
    }

    var newName: Argument {
        Argument("NAME", "The new \(word)'s name; use slashes to group names", count: .optional)
    }

    var file: Option {
        .text(
            "file",
            short: "f",
            "FILE",
            "The manifest of one \(word), or - for standard input; for several, use rota apply",
            from: .files
        )
    }

    var fieldsHelp: String {
        let names = kind.shape.fields.map(\.name)
        return "The fields of a \(word): \(names.joined(separator: ", "))."
    }

    /// Returns the definition and implementation of a shared command, such as `list`.
    func verb(_ verb: CommonVerb) -> Verb {
        switch verb {
        case .list: Command.list(word, "List \(kind.plural)").handled(by: list)
        case .show: showCommand.handled(by: show)
        case .add: addCommand.handled(by: add)
        case .edit: editCommand.handled(by: edit)
        case .set:
            setCommand(examples: [Example(exampleLine(.set, exampleEdits.suffix(2)))]).handled(
                by: set
            )
        case .remove: removeCommand.handled(by: remove)
        }
    }

    /// The example's `KEY=VALUE`s as they are typed, with quotes where a shell needs them.
    private var exampleEdits: [String] {
        example.fields.map { edit in
            let key = edit.prefix { $0 != "=" }
            return "\(key)=\(String(edit.dropFirst(key.count + 1)).shellQuoted)"
        }
    }

    var showCommand: Command {
        Command(
            "\(word) show",
            "Show one \(word)",
            arguments: [name],
            examples: [Example(exampleLine(.show, ["-o yaml"]), "Print every field.")]
        )
    }

    private var addCommand: Command {
        Command(
            "\(word) add",
            "Add a \(word)",
            details: "Set its fields as with \(word) set, or give a manifest. \(fieldsHelp)",
            arguments: [newName, edits],
            options: [file],
            examples: [
                Example(exampleLine(.add, exampleEdits)),
                Example("rota \(word) add -f \(word).yaml", "From a manifest."),
            ]
        )
    }

    private var editCommand: Command {
        Command(
            "\(word) edit",
            "Edit a \(word) in your editor",
            details: """
                Opens $VISUAL or $EDITOR. If somebody else changes the \(word) meanwhile, rota \
                saves your text in a file. --from-saved opens that text with their changes merged \
                in. Where both of you changed the same field, a line asks you to decide.
                """,
            arguments: [name],
            options: [Self.fromSaved],
            examples: [Example(exampleLine(.edit))]
        )
    }

    func setCommand(more: String = "", examples: [Example]) -> Command {
        Command(
            "\(word) set",
            "Change individual fields of a \(word)'s spec",
            details: """
                Write KEY=VALUE, with dots for nested fields. KEY= removes a field. A list or \
                mapping is written as JSON. A mapping is merged into the existing one; any other \
                value replaces the old value. More names, or patterns such as 'web1/*', may come \
                before the fields.
                \(more)
                """,
            arguments: [name, edits],
            options: selectors,
            examples: examples
        )
    }

    var removeCommand: Command {
        Command(
            "\(word) rm",
            "Delete \(kind.plural)",
            arguments: [names],
            options: selectors + [RotaTable.confirmed],
            examples: [Example(exampleLine(.remove, ["--yes"]))]
        )
    }
}

// `{file: PATH}`: a reference to a file that `rota` reads from the manifest's folder.

package import Fields
package import Vocabulary

/// A placeholder for a script or a file's content, which the command line replaces.
package struct FileReference: Document, Equatable {
    /// The path, relative to the manifest's folder.
    package private(set) var path = ""

    package static let blank = Self()

    package static let table = FieldTable<Self>([
        Field(
            "file",
            \.path,
            .text(bytes: Limits.pathBytes),
            help: """
                A file in the manifest's folder or below it. `rota apply` sends its text; the API \
                takes only the text.
                """,
            example: "deploy.sh"
        )
        .required()
    ])

    /// Returns a job's `spec` with each file reference replaced by the result of `text`.
    ///
    /// Malformed references are kept, so that the spec parser reports them. If `text` returns
    /// `nil`, a valid placeholder is used: the rest of the spec can then be validated, but not
    /// applied.
    package static func resolving(in spec: Value, by text: (Self) -> String?) -> Value {
        func resolved(_ value: Value, standIn: String) -> Value {
            guard value.object != nil, let reference = ifValid({ try Self(checking: value) }) else {
                return value
            }
            return .string(text(reference) ?? standIn)
        }
        guard var task = spec[TaskKind.shell.rawValue]?.object else { return spec }
        let script = ShellTask.name(of: \.script)
        let files = ShellTask.name(of: \.files)
        if let value = task[script] { task[script] = resolved(value, standIn: "#!/bin/sh\n") }
        if var texts = task[files]?.object {
            for (name, value) in texts.sorted(by: { $0.key < $1.key }) {
                texts[name] = resolved(value, standIn: "")
            }
            task[files] = .object(texts)
        }
        return spec.with([TaskKind.shell.rawValue: .object(task)])
    }
}

extension Format<String> {
    /// This format with ``FileReference`` added to its shape; an unresolved reference is refused.
    var orFileReference: Self {
        let reference = FileReference.format
        return described(as: .oneOf([shape, reference.shape])).reading { value, location in
            guard value.object != nil else { return read(value, location) }
            if reference.read(value, location) != nil {
                location.report(Reasons.tasks.fileBesideManifest())
            }
            return nil
        }
    }
}

extension Shape {
    /// This shape as a master accepts it, with each "text or ``FileReference``" reduced to text.
    package var withoutFileReferences: Shape {
        if case .map(let entry, let count) = self {
            return .map(of: entry.withoutFileReferences, count: count)
        }
        guard case .oneOf(let choices) = self, let text = choices.first,
            fields.map(\.name) == FileReference.table.names
        else { return self }
        return text
    }
}

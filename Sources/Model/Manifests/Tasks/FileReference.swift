// `{file: PATH}`: a text that `rota` reads from beside the manifest.

package import Fields
package import Vocabulary

/// Stands for a script or a file's text until the command line has put that in its place.
package struct FileReference: Document, Equatable {
    /// From the manifest's folder.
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

    /// `spec`, that of a job, with what `text` answers in the place of each reference.
    ///
    /// What is no proper reference stays, for the reader of specs to tell its faults. Where `text`
    /// answers `nil`, one without a fault stands in: the rest can be checked then, but not applied.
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
    /// The same, whose shape has a ``FileReference`` too; one that gets here is refused.
    var orFileReference: Self {
        let reference = FileReference.format
        return Self(
            .oneOf([shape, reference.shape]),
            read: { value, place in
                guard value.object != nil else { return read(value, place) }
                if reference.read(value, place) != nil {
                    place.fault(
                        Reasons.tasks.fileBesideManifest()
                    )
                }
                return nil
            },
            write: write
        )
    }
}

extension Shape {
    /// What a master takes of it, and of its entries: texts, but no ``FileReference``.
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

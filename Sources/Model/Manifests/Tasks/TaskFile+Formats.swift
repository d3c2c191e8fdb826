// The manifest formats of a shell task's script and files.

internal import Fields
internal import Vocabulary

extension Format<TaskFile> {
    /// The format of a script, which must begin with a `#!` line.
    static var script: Self {
        let file = Format<String>.fileText.mapped(TaskFile.init(script:), back: \.text)
        return file.refined { script, location in
            guard let error = script.scriptError else { return true }
            return location.require(false, .relaying(error))
        }
    }
}

extension Format<[TaskFile]> {
    /// The format of a map from paths within one folder to file contents.
    static var files: Self {
        Format<[String: String]>.map(of: .fileText, count: TaskFile.Limits.count) { name, _ in
            TaskFile.validationError(ofName: name)
        }
        .checked { texts, location in
            for name in texts.keys.sorted() {
                let segments = TaskFile.segments(of: name)
                let folders = segments.indices.map { segments[..<$0].joined(separator: "/") }
                guard let file = folders.first(where: { texts[$0] != nil }) else { continue }
                location[file].report(Reasons.tasks.fileIsFolder(name.escapingInvisibles))
            }
        }
        .mapped { texts in
            texts.sorted { $0.key < $1.key }.map { TaskFile(name: $0.key, text: $0.value) }
        } back: { files in
            Dictionary(files.map { ($0.name, $0.text) }) { first, _ in first }
        }
    }
}

extension Format<String> {
    fileprivate static var fileText: Self { text(bytes: TaskFile.Limits.bytes).orFileReference }
}

extension ShellTask {
    /// Records an error if the script, files and file names together exceed the size limit.
    func checkAttachedSize(at location: DocumentLocation) {
        let bytes = files.reduce(script?.text.utf8.count ?? 0) {
            $0 + $1.name.utf8.count + $1.text.utf8.count
        }
        let limit = TaskFile.Limits.bytes
        if bytes > limit { location.report(Reasons.tasks.filesTooLarge(bytes, limit)) }
    }
}

extension TaskFile {
    /// The reason why this file cannot run as a script, or `nil` if it can.
    fileprivate var scriptError: String? {
        guard text.unicodeScalars.first != "\u{FEFF}" else {
            return "the script has a byte order mark before its #!; save it as UTF-8 without one"
        }
        guard isExecutable else {
            let isName = !text.contains(where: \.isWhitespace)
            let advice = isName ? ", or in a manifest write {file: PATH}" : ""
            return "the script names no interpreter; begin it with a line such as #!/bin/sh"
                + advice
        }
        guard !interpreter.contains(where: { $0.utf8.contains(UInt8(ascii: "\r")) }) else {
            return "the script's #! line ends in CR LF, as on Windows; save it with LF line endings"
        }
        guard interpreter.first?.utf8.first == UInt8(ascii: "/") else {
            return """
                the script's #! line needs a path that starts with /, as in #!/usr/bin/env python3
                """
        }
        return nil
    }
}

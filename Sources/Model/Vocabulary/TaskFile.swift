/// A script or other text file of a shell task, stored with its job and written out for each run.
///
/// Equality compares bytes, because `String` treats Unicode normal forms as equal, but programs
/// that read the file do not.
package struct TaskFile: Hashable, Sendable {
    package enum Limits {
        /// The size limit for the script, files and file names together.
        package static let bytes = 256 << 10
        package static let count = 100
        package static let nameBytes = 255
        /// The maximum number of path components in a name, including the file itself.
        package static let depth = 8
    }

    package static let scriptName = "rota-script"

    /// Its path within the run's folder.
    package let name: String
    package let text: String

    package init(name: String, text: String) {
        self.name = name
        self.text = text
    }

    package init(script: String) { self.init(name: Self.scriptName, text: script) }

    package static func == (lhs: Self, rhs: Self) -> Bool {
        lhs.name.utf8.elementsEqual(rhs.name.utf8) && lhs.text.utf8.elementsEqual(rhs.text.utf8)
    }

    package var isExecutable: Bool { text.utf8.starts(with: "#!".utf8) }

    /// The program on the `#!` line, followed by the rest of that line as a single argument.
    ///
    /// - SeeAlso: execve(2), "Interpreter scripts".
    package var interpreter: [String] {
        guard isExecutable else { return [] }
        let isBlank = { (byte: UInt8) in " \t".utf8.contains(byte) }
        let line = text.utf8.dropFirst(2).prefix { $0 != UInt8(ascii: "\n") }.drop(while: isBlank)
        let program = Array(line.prefix { !isBlank($0) })
        var argument = Array(line.dropFirst(program.count).drop(while: isBlank))
        while argument.last.map(isBlank) == true { argument.removeLast() }
        return [program, argument].filter { !$0.isEmpty }.map {
            String(decoding: $0, as: UTF8.self)
        }
    }

    /// Splits `path` into components by bytes, as the kernel does.
    ///
    /// A slash with a combining accent is a different `Character`, but still a separator.
    package static func segments(of path: String) -> [String] { path.parts(between: "/") }

    /// Why `name` cannot name a file beside a script, or `nil`.
    package static func validationError(ofName name: String) -> String? {
        guard name.utf8.count <= Limits.nameBytes else {
            return "this name has \(name.utf8.count) bytes; at most \(Limits.nameBytes) are allowed"
        }
        guard !name.unicodeScalars.contains(where: \.isControl) else {
            return "\(name.quoted) has a control character; remove it"
        }
        let segments = segments(of: name)
        guard !segments.contains(where: ["", ".", ".."].contains) else {
            return "\(name.quoted) is not a path within the run's folder; write one such as "
                + "conf/app.ini, with no . or .. segments and no / at either end"
        }
        guard segments.count <= Limits.depth else {
            return
                "this name has \(segments.count) path segments; at most \(Limits.depth) are allowed"
        }
        return segments[0] == scriptName
            ? "\(scriptName) is reserved for the script; choose another name" : nil
    }
}

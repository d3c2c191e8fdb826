// A text that a job brings along, to be a file while it runs.

/// A script or another file of a shell task.
///
/// Two are equal if their bytes are. `String` takes the normal forms of Unicode for the same, and
/// no program that reads the file does.
package struct TaskFile: Hashable, Sendable {
    /// Bounds on what one task brings.
    package enum Limits {
        /// Its script, its files and their names together.
        package static let bytes = 256 << 10
        package static let count = 100
        package static let nameBytes = 255
        /// The steps of a name: its folders, and the file.
        package static let depth = 8
    }

    /// What the file of a task's script is called.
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

    /// Whether it begins with `#!`.
    package var isExecutable: Bool { text.utf8.starts(with: "#!".utf8) }

    /// The program that its `#!` line names, and the one argument that the rest of the line is.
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

    /// What stands between the slashes of `path`, as the kernel sees them.
    ///
    /// A slash with an accent after it is another `Character`, and still a slash.
    package static func steps(of path: String) -> [String] {
        path.utf8.split(separator: UInt8(ascii: "/"), omittingEmptySubsequences: false)
            .map { String(decoding: $0, as: UTF8.self) }
    }

    /// Why `name` cannot name a file beside a script, or `nil`.
    package static func validationError(ofName name: String) -> String? {
        guard name.utf8.count <= Limits.nameBytes else {
            return "this name has \(name.utf8.count) bytes; at most \(Limits.nameBytes) are allowed"
        }
        guard !name.unicodeScalars.contains(where: \.isControl) else {
            return "\(name.quoted) has a control character; remove it"
        }
        let steps = steps(of: name)
        guard !steps.contains(where: ["", ".", ".."].contains) else {
            return "\(name.quoted) is no path within the run's folder; write one such as "
                + "conf/app.ini, without ., .. and a / at either end"
        }
        guard steps.count <= Limits.depth else {
            return "this name has \(steps.count) steps; at most \(Limits.depth) are allowed"
        }
        return steps[0] == scriptName ? "\(scriptName) is the script's name; choose another" : nil
    }
}

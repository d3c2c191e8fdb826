// Resolves the interpreter that the host rule checks for a script.

internal import Platform
internal import Vocabulary

extension HostRule {
    private static let finders = ["/usr/bin/env", "/bin/env"]

    /// The command that runs `script`, without the script's path.
    ///
    /// Allowing `env` would allow every program. Unless the rule does, `#!/usr/bin/env NAME`
    /// resolves to the first NAME on the task's `PATH`, which is checked and started directly.
    func interpreter(of script: TaskFile, in environment: [String: String]) -> [String] {
        let words = script.interpreter
        guard words.count == 2, Self.finders.contains(words[0]),
            ifValid({ try check(program: words[0]) }) == nil,
            !words[1].utf8.contains(UInt8(ascii: "/"))
        else { return words }
        let folders = Self.searchPath(in: environment).split(separator: ":")
        let found = folders.map { "\($0)/\(words[1])" }.first { path in
            FileStore.mode(of: path).map { $0 & 0o111 != 0 } ?? false
        }
        return found.map { [$0] } ?? words
    }

    /// The `PATH` to search, ignoring a forbidden one: the error would reveal the runner's files.
    private static func searchPath(in environment: [String: String]) -> String {
        guard let path = environment["PATH"], UnsafeVariables.isHarmless("PATH", saying: path)
        else { return TaskVariables.searchPath }
        return path
    }
}

// Finds a script's interpreter, to check it against the programs that the host's owner allows.

internal import Platform
internal import Vocabulary

extension HostRule {
    private static let envPrograms = ["/usr/bin/env", "/bin/env"]

    /// The command that runs `script`, without the script's path.
    ///
    /// Allowing `env` would allow every program. Unless the rule does, `#!/usr/bin/env NAME`
    /// resolves to the first NAME on the task's `PATH`, which is checked and started directly.
    func interpreter(of script: TaskFile, in environment: [String: String]) -> [String] {
        let command = script.interpreter
        guard command.count == 2, Self.envPrograms.contains(command[0]),
            ifValid({ try check(program: command[0]) }) == nil,  // The rule forbids `env`.
            !command[1].utf8.contains(UInt8(ascii: "/"))
        else { return command }
        let folders = Self.searchPath(in: environment).split(separator: ":")
        let found = folders.map { "\($0)/\(command[1])" }.first { path in
            FileStore.mode(of: path).map { $0 & 0o111 != 0 } ?? false
        }
        return found.map { [$0] } ?? command
    }

    /// The task's `PATH`, or the default if the task sets none or a forbidden one.
    ///
    /// Searching a forbidden one would let a job learn from the error which files exist.
    private static func searchPath(in environment: [String: String]) -> String {
        guard let path = environment["PATH"], UnsafeVariables.isHarmless("PATH", setTo: path)
        else { return TaskVariables.searchPath }
        return path
    }
}

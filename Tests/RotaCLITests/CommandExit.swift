// The exit codes that mean something of their own for a command.

import CommandTable
import RotaCLI

/// An exit code of some commands, beyond those that every command may have.
struct CommandExit {
    let code: ExitCode
    let meaning: String
    /// Their paths, as in `job run`.
    let commands: [String]

    static let named: [Self] = [
        Self(code: .failed, meaning: "something would change", commands: ["diff"]),
        // `diff` uses 1 for differences, so its failures get the code of a usage error.
        Self(code: .usage, meaning: "also what is 1 for other commands", commands: ["diff"]),
        Self(
            code: .failed,
            meaning: "with `--plan`, also that something would change",
            commands: ["apply", "calendar import"]
        ),
        Self(code: .failed, meaning: "with `--check`, a file has a fault", commands: ["apply"]),
        Self(code: .failed, meaning: "a day is out", commands: ["calendar test"]),
        Self(
            code: .failed,
            meaning: "something is wrong with a member",
            commands: ["cluster status"]
        ),
        Self(code: .failed, meaning: "a check has failed", commands: ["doctor"]),
        Self(code: .failed, meaning: "the test was not sent", commands: ["channel test"]),
        Self(
            code: .failed,
            meaning: "with `--wait`, it was not sent",
            commands: ["message send", "message resend"]
        ),
        Self(
            code: .failed,
            meaning: "a job was refused; the others are imported",
            commands: RotaTable.table.commands.filter { $0.path.starts(with: ["job", "import"]) }
                .map { $0.path.joined(separator: " ") }
        ),
        Self(
            code: .runFailed,
            meaning: ExitCode.runFailed.meaning,
            commands: ["job run", "run retry", "job backfill", "backfill show"]
        ),
        Self(
            code: .timedOut,
            meaning: ExitCode.timedOut.meaning,
            commands: [
                "job run", "run retry", "kill", "run kill", "channel test", "message send",
                "message resend",
                "job backfill", "backfill show",
            ]
        ),
        Self(
            code: .unconfirmed,
            meaning: "with `--wait`, nobody has confirmed that the run's work has ended",
            commands: ["kill", "run kill"]
        ),
    ]

    /// The exits of `command`, sorted by code; any command with `--yes` can also be refused.
    static func all(of command: Command) -> [Self] {
        let path = command.path.joined(separator: " ")
        var exits = named.filter { $0.commands.contains(path) }
        if command.options.contains(where: { $0.name == "yes" }) {
            exits.append(Self(code: .refused, meaning: ExitCode.refused.meaning, commands: [path]))
        }
        return exits.sorted { $0.code.rawValue < $1.code.rawValue }
    }
}

// Suggestions for commands and options that users expect but that do not exist.

internal import Fields
internal import Manifests
internal import Vocabulary

extension RotaTable {
    /// The command line to suggest, keyed by the nonexistent command or option.
    static var suggestedLines: [String: String] {
        let calendar = "\(ScheduleRules.name(of: \.calendar)).\(CalendarUse.name(of: \.except))"
        let rows: KeyValuePairs<[String], String> = [
            ["copy", "clone", "cp"]: "rota job show JOB -o yaml | rota job add NEW -f -",
            ["restore", "undelete"]: "rota job history JOB, then rota job rollback JOB VERSION",
            ["skip"]: "rota job pause JOB --until TIME",
            ["add --notify", "set --notify"]:
                "rota policy add NAME channel=CHANNEL jobs=JOB when=failed,lost",
            ["add --calendar"]: """
            rota job set JOB \(calendar)=NAME, after adding the job, to skip that calendar's \
            days
            """,
            ["set --calendar"]: "rota job set JOB \(calendar)=NAME",
        ]
        var suggestedLines = ["run list": "rota run list --job JOB"]
        for (option, edit) in editsByOption {
            suggestedLines["job set --\(option)"] = "rota job set JOB \(edit)"
        }
        for (words, line) in rows {
            for word in words { suggestedLines["job \(word)"] = line }
        }
        return suggestedLines
    }

    /// Maps each option that users may try with `job set` to the equivalent `KEY=VALUE`.
    private static var editsByOption: [String: String] {
        let (schedule, shell) = (JobSpec.scheduleField, TaskKind.shell.rawValue)
        let selector = JobSpec.name(of: \.selector)
        var edits = [
            "every": "\(schedule)='@every DURATION'", "at": "\(schedule)='@at TIME'",
            "tz": "\(JobSpec.name(of: \.timeZone))=ZONE",
            "env": "\(shell).\(ShellTask.name(of: \.environment)).KEY=VALUE",
            "dir": "\(shell).\(ShellTask.name(of: \.directory))=PATH",
            "user": "\(shell).\(ShellTask.name(of: \.user))=NAME",
            "backoff": "\(JobSpec.name(of: \.retries)).\(RetryPolicy.name(of: \.backoff))=DURATION",
            "catch-up": "\(JobSpec.name(of: \.catchUpWindow))=DURATION",
            "on-node": "\(selector).\(NodeSelector.name(of: \.nodes))=NODE",
            "on-tag": "\(selector).\(NodeSelector.name(of: \.tags)).KEY=VALUE",
        ]
        for name in JobSpec.table.names {
            edits[String(name.map { $0 == "_" ? "-" : $0 })] = "\(name)=VALUE"
        }
        return edits
    }
}

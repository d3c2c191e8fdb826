// The job commands that extend or replace the generic object commands.

internal import CommandTable
internal import Vocabulary

extension JobSpec: CommandCustomizingSpec {
    static func describe(_ noun: inout ObjectNoun) {
        noun.summary = "Jobs and their schedules"
        noun.name = RotaTable.jobName
        noun.example = ("etl/orders", ["timeout=20m", "retries.limit=3"])
        noun.selectors = [ObjectNoun.label, ObjectNoun.filter]
        noun.ownVerbs = [
            listCommand.handled(by: JobReading.list),
            noun.showCommand.handled(by: JobReading.show),
            addCommand(noun).handled(by: JobEditing.add),
            noun.removeCommand.handled(by: JobEditing.remove),
        ]
    }

    private static let listCommand = Command(
        "job list",
        "List jobs",
        details: """
            A job must match every term of the filter: state:failed, label:etl, owner:ops, \
            node:n2, name:web1/, next<1h, or plain text. a,b matches either value; a leading - \
            negates a term.
            """,
        arguments: [JobReading.selection],
        options: [
            JobReading.matching, JobReading.labelled, RowFilter.option, JobReading.order,
            RotaTable.limit,
        ],
        examples: [
            "rota job list '*-backup' '!shop-*'": "All backups but the shop's.",
            "rota job list -o wide": "Also show zone, owner and version.",
            "rota job list -o name --match etl": "Print only names, for scripts.",
        ]
    )

    private static func addCommand(_ noun: ObjectNoun) -> Command {
        Command(
            "job add",
            "Add a job",
            details:
                "A job without a schedule runs only on demand. If an option's value includes a "
                + "number, write it after a colon, as in --overlap allow:3.",
            arguments: [noun.newName],
            options: [noun.file] + RotaTable.jobOptions,
            examples: [
                "rota job add hello --every 1m --shell 'echo hello'": "Every minute.",
                "rota job add backup --schedule '0 3 * * *' --tz Asia/Shanghai "
                    + "--shell /opt/backup.sh": "Every night at three, Shanghai time.",
                "rota job add ping --every 5m --http https://example.com/ping --retries 2":
                    "Send an HTTP request instead of running a command.",
                "rota job add -f job.yaml": "From a manifest.",
            ]
        )
    }
}

// The commands that back up and restore a whole cell.

internal import CommandTable

extension RotaTable {
    static let backups = [
        Command(
            "cluster backup",
            "Save jobs, calendars, tokens, runs and logs to one file",
            details: """
                It needs an admin of all tenants, and jobs go on running meanwhile. The file \
                appears only once it is whole, and only you may read it. A warning names the logs \
                that no node could hand over. Members and their keys are not in a backup.
                """,
            arguments: [Argument("FILE", "The file to write", from: .files)],
            options: [confirmed],
            examples: [
                Example("rota cluster backup rota.backup", "All that the cluster keeps."),
                Example("rota cluster backup rota.backup --yes", "In place of an older one."),
            ]
        ),
        Command(
            "cluster restore",
            "Put a backup into a new, empty cluster",
            details: """
                Stop the old cluster first, or both will run the jobs. The new one may have \
                another kind of store, and other nodes. Whatever was due since the backup is \
                skipped, because it may have run. If a restore is interrupted, run it again.
                """,
            arguments: [Argument("FILE", "What rota cluster backup has written", from: .files)],
            examples: [Example("rota cluster restore rota.backup", "No member needs a restart.")]
        ),
    ]
}

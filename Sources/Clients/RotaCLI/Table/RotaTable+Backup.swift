// The commands that back up and restore a whole cluster.

internal import CommandTable

extension RotaTable {
    static let backups: [Verb] = [
        Command(
            "cluster backup",
            "Save jobs, calendars, tokens, runs and logs to one file",
            details: """
                Requires the role admin or backup for all tenants. Jobs keep running during the \
                backup. The file appears only once it is complete, and only you can read it. A \
                warning lists any logs that could not be fetched. Members are not backed up. \
                Secrets stay encrypted, and a restore needs the cluster's recovery file to decrypt \
                them. With -, the summary goes to standard error, in any output format.
                """,
            arguments: [Argument("FILE", "The file to write; - for standard output", from: .files)],
            options: [confirmed],
            examples: [
                "rota cluster backup rota.backup": "Back up the whole cluster.",
                "rota cluster backup rota.backup --yes": "Overwrite an older backup.",
            ]
        ).handled(by: ClusterBackup.backUp),
        Command(
            "cluster restore",
            "Restore a backup into a new, empty cluster",
            details: """
                Stop the old cluster first, or add --hold; otherwise both will run the jobs. The \
                new one may have another kind of store, and other nodes. Whatever was due since \
                the backup is skipped, because it may have run. If a restore is interrupted, run \
                it again.
                """,
            arguments: [
                Argument(
                    "FILE",
                    "A file created by rota cluster backup; - for standard input",
                    from: .files
                )
            ],
            options: [ClusterBackup.recoveryFile, ClusterBackup.secretsOnly, ClusterBackup.hold],
            examples: [
                "rota cluster restore rota.backup": "Restore while the new cluster is running."
            ]
        ).handled(by: ClusterBackup.restore),
    ]
}

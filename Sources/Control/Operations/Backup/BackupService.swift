/// Backs up and restores a cluster.
package struct BackupService: OperationService {
    package let editor: Editor

    /// Lets an admin of all tenants read a backup.
    package func backup(as caller: Caller) throws -> Backup {
        try caller.require(.backUpCluster)
        return Backup(editor: editor)
    }

    /// Lets an admin of all tenants restore a backup.
    package func restore(as caller: Caller) throws -> Restore {
        try caller.require(.restoreCluster)
        return Restore(editor: editor, caller: caller)
    }
}

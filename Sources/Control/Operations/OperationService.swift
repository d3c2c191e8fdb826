internal import LockLease

/// A group of related operations, such as those on jobs, that use the store through an ``Editor``.
package protocol OperationService: Sendable {
    var editor: Editor { get }
}

extension OperationService {
    /// The cluster's members, for announcing changes and checking which features they support.
    var fleet: any Fleet { editor.fleet }
    var store: any LeaseStore { editor.store }
    var clock: any EditTime { editor.clock }
    /// The store's key-value area for records other than the job list.
    var ledger: Ledger { editor.ledger }

    package var messageLog: MessageLog { MessageLog(store) }

    /// The users and their credentials.
    package var accounts: Accounts { Accounts(store: store, fleet: fleet) { clock.now } }

    // The services that other services use; `Operations` has the rest.
    package var backfills: BackfillService { BackfillService(editor: editor) }
    package var calendars: CalendarService { CalendarService(editor: editor) }
    package var jobs: JobService { JobService(editor: editor) }
    package var manifests: ManifestService { ManifestService(editor: editor) }
    package var pauses: PauseService { PauseService(editor: editor) }
    package var payloadForms: PayloadForms { PayloadForms(editor: editor) }
    package var renames: RenameService { RenameService(editor: editor) }
    package var runs: RunService { RunService(editor: editor) }
    package var tenants: TenantService { TenantService(editor: editor) }

    /// The audit log's entry for what `caller` does now, in their tenant.
    func audit(
        _ action: String,
        _ subject: String,
        by caller: Caller,
        diff: [String] = []
    ) -> [LedgerWrite] {
        let (tenant, now) = (caller.tenant, clock.now)
        let entry = AuditEntry(action, subject, in: tenant, by: caller.source, at: now, diff: diff)
        return [.audit(entry)]
    }
}

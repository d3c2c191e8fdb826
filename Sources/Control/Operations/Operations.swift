// The operations on jobs and runs that all user interfaces share.

package import CronEval
package import Gossip
package import JobList
package import LockLease
package import Sealing
package import Vocabulary

/// Provides the services that perform operations for callers, each in the caller's tenant.
///
/// Every operation checks the caller's role against ``Permission`` before it reads anything. Errors
/// say what is wrong and what to do instead, and validation errors point into the input document.
/// When an operation returns, its change is committed to the store.
package struct Operations: OperationService {
    /// Reads the job list as it currently is in the store.
    package let editor: Editor
    let timerBatcher: TimerBatcher
    package let deliveries: HookRecorder
    let rejectionTally = RejectionTally()

    /// Creates a member's operations; `tailer` applies other members' commits to `replica`.
    package init(
        store: any LeaseStore,
        replica: Replica,
        tailer: StoreTailer,
        zones: ZoneCatalog,
        clock: any EditTime,
        fleet: any Fleet
    ) {
        editor = Editor(
            store: store,
            replica: replica,
            tailer: tailer,
            zones: zones,
            clock: clock,
            fleet: fleet,
            calendarCache: CalendarCache(replica: replica)
        )
        timerBatcher = TimerBatcher(editor)
        deliveries = HookRecorder(editor)
    }

    /// The calendars in this member's replica.
    package var calendarCache: CalendarCache { editor.calendarCache }

    package var apps: AppService { AppService(editor: editor, rejections: rejections) }
    package var auditLog: AuditService { AuditService(editor: editor) }
    package var backups: BackupService { BackupService(editor: editor) }
    package var drains: DrainService { DrainService(editor: editor) }
    package var edits: EditService { EditService(editor: editor) }
    package var holds: HoldService { HoldService(editor: editor) }
    package var foreignJobs: ForeignJobService { ForeignJobService(editor: editor) }
    package var messages: MessageService { MessageService(editor: editor) }
    package var pings: PingService { PingService(editor: editor) }
    package var rejections: RejectionService {
        RejectionService(editor: editor, rejectionTally: rejectionTally)
    }
    package var repairs: RepairService { RepairService(editor: editor) }
    package var secrets: SecretService { SecretService(editor: editor) }
    package var timers: TimerService {
        TimerService(
            editor: editor,
            rejections: rejections,
            timerBatcher: timerBatcher,
            deliveries: deliveries
        )
    }
    package var tokens: TokenService { TokenService(editor: editor) }
    package var users: UserService { UserService(editor: editor) }
    package var windows: WindowService { WindowService(editor: editor) }
}

/// The clock that timestamps a member's edits.
package protocol EditTime: Sendable {
    var now: Instant { get }

    /// Returns the timestamp for an edit, waiting until the time is known accurately enough.
    func timestamp() async -> Instant

    /// Throws if the store would use this member's clock and that clock is wrong.
    func requireAccurateClock() throws
}

/// The nodes that jobs run on.
///
/// Notifications only reduce latency: nodes would find the same information in the store later.
package protocol Fleet: Sendable {
    /// All known nodes, including those that are down.
    var nodes: [NodeName] { get }

    /// The members whose release is too old for `feature`, in the order of their names.
    func lacking(_ feature: ClusterFeature) -> [NodeName]

    /// Whether an admin has removed `member`, which prevents it from simply rejoining.
    func hasRemoved(_ member: NodeName) async -> Bool

    /// Announces that a message or silence has been stored.
    func announceMessage() async

    /// Encrypts values so that every member can decrypt them.
    var vault: Vault { get }
    func announce(_ batch: ChangeBatch)

    /// Notifies `node` of a kill order for one of its runs.
    func send(_ order: KillOrder, to node: NodeName) async

    /// Announces that the store has pending starts.
    func announceStarts() async

    /// Announces that timers will be due soon.
    func announce(_ hint: TimerHint) async
}

extension Fleet {
    /// The members that lack `feature`, except those that were removed and so cannot return.
    func remainingMembers(lacking feature: ClusterFeature) async -> [NodeName] {
        var members: [NodeName] = []
        for member in lacking(feature) where await !hasRemoved(member) { members.append(member) }
        return members
    }
}

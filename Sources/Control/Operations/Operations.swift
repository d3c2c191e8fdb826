// What people can have done to the list and its runs, whichever way they ask.

package import CronEval
package import Gossip
package import JobList
package import LockLease
internal import Manifests
package import Sealing
package import Vocabulary

/// Carries out what callers ask for, each in the tenant in which they act.
///
/// Every operation refuses a caller whose role is too small, as ``Permission`` has it, before it
/// reads anything. What it throws says what is wrong and what to do instead; faults point into what
/// was handed in, as into a document. Once it returns, the change is law: the store has it.
package struct Operations: Sendable {
    /// Reads the list as the store has it.
    package let editor: Editor
    /// Calendars as this member's copy of the list has them.
    package let calendars: CalendarCache
    let tailer: StoreTailer
    let fleet: any Fleet
    let timerBatcher: TimerBatcher
    let refusals = RefusalTally()

    /// - Parameters:
    ///   - store: Where changes become law.
    ///   - replica: This member's copy of the list.
    ///   - tailer: Brings what others have committed into that copy.
    ///   - zones: By which schedules are read.
    ///   - clock: The time that edits are stamped with.
    ///   - fleet: The nodes, which are told of changes.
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
            fleet: fleet
        )
        calendars = CalendarCache(replica: replica)
        timerBatcher = TimerBatcher(editor)
        self.tailer = tailer
        self.fleet = fleet
    }

    var store: any LeaseStore { editor.store }
    var clock: any EditTime { editor.clock }

    /// Who may sign in, and by what.
    package var accounts: Accounts { Accounts(store: store, fleet: fleet) { clock.now } }

    /// The audit log's entry for what `caller` does now, in their tenant.
    func audit(
        _ action: String,
        _ subject: String,
        by caller: Caller,
        diff: [String] = []
    ) -> [LedgerWrite] {
        [
            .audit(
                AuditEntry(
                    action,
                    subject,
                    in: caller.tenant,
                    by: caller.source,
                    at: clock.now,
                    diff: diff
                )
            )
        ]
    }

    /// Calls the store, with its failures as refusals.
    func ask<Answer: Sendable>(
        _ question: (any LeaseStore) async throws(StoreError) -> Answer
    ) async throws(Problem) -> Answer {
        do throws(StoreError) { return try await question(store) } catch { throw Problem(error) }
    }
}

/// The time by which a member edits the list.
package protocol EditTime: Sendable {
    var now: Instant { get }

    /// The moment of an edit, once it can be told well enough.
    func moment() async -> Instant

    /// Refuses where the store would go by this member's own clock, and that is wrong.
    func demandRight() throws(Problem)
}

/// The nodes that jobs run on.
///
/// What they are told here they would find in the store a little later: only speed depends on it.
package protocol Fleet: Sendable {
    /// Every node that is known, also one that is down.
    var nodes: [NodeName] { get }

    /// The members whose release is too old for `feature`, in the order of their names.
    func lacking(_ feature: ClusterFeature) -> [NodeName]

    /// Whether an admin has removed `member`, which then cannot come back as it was.
    func hasRemoved(_ member: NodeName) async -> Bool

    /// A message or a silence is in the store.
    func tellOfPost() async

    /// What all members can open.
    var vault: Vault { get }
    /// The list has changed.
    func tell(_ batch: ChangeBatch)

    /// A run of `node` is to end.
    func tell(_ order: KillOrder, to node: NodeName) async

    /// Starts wait in the store.
    func tellOfStarts() async

    /// Timers will be due soon.
    func tell(_ hint: TimerHint) async
}

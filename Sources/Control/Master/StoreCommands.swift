internal import CommandTable
internal import HostSetup
internal import LockLease
internal import Membership
internal import Operations
internal import Platform
internal import StoreOpening
internal import Vocabulary

/// `rota-master store …`, which works on the store directly, and so needs no running master.
enum StoreCommands {
    static let all: [Command] = [
        Command(
            "store show",
            "Shows the store's id, latest revision, sessions and health warnings",
            options: MemberOptions.storeOptions,
            examples: [
                Example(
                    "rota-master store show --store sqlite:///var/lib/rota/store.db",
                    "Inspect the store, whether or not the cluster is running"
                )
            ]
        ),
        Command(
            "store accept",
            "Accepts a store that was restored or lost recent writes, so that runs start again",
            details: """
                Members refuse a store whose data is older than what they last saw. Accepting it
                ends that refusal. It is unknown what ran since the restored state, so nothing
                from that period runs again: all sessions end, open runs become lost, waiting starts
                are dropped, and scheduled times up to now are skipped with the reason "history".
                """,
            options: MemberOptions.storeOptions + [
                .flag(
                    "yes",
                    short: "y",
                    "Accept the store; without this flag, only show what would happen"
                ),
                RecoveryCommands.holdOption,
                MemberOptions.dataOption,
            ],
            examples: [
                Example(
                    "rota-master store accept --store sqlite:///var/lib/rota/store.db --yes",
                    "Accept a store file that was restored from a backup"
                )
            ]
        ),
        Command(
            "store backup",
            "Copies a SQLite store to a new file while the cluster keeps running",
            options: MemberOptions.storeOptions + [
                .text("to", "FILE", "The file to write, which must not exist yet", from: .files)
            ],
            examples: [
                Example(
                    """
                    rota-master store backup --store sqlite:///var/lib/rota/store.db \
                    --to /backup/rota.db
                    """,
                    "Write a complete, consistent copy"
                )
            ]
        ),
        MoveCommand.command,
    ]

    static func run(_ invocation: Invocation) async throws -> Int32 {
        let url = try MemberOptions.storeURL(invocation)
        // Only members create a store; opening a mistyped path would create an empty one.
        if case .sqlite(let path) = try StoreURL(url), !FileStore.exists(path) {
            throw MemberError("there is no store at \(path). Check the path")
        }
        try checkFiles(ofStore: url)
        switch invocation.path.last {
        case "accept": return try await accept(url, invocation)
        case "backup": return try await backUp(url, to: invocation.text("to"))
        case "move": return try await MoveCommand.run(invocation, from: url)
        default: return try await show(url)
        }
    }

    private static func show(_ url: String) async throws -> Int32 {
        let store = try openStore(url, mustExist: true)
        let identity = try await store.identify()
        let sessions = try await store.sessions()
        print("store     \(identity.id), schema \(identity.schema)")
        print("head      \(identity.head.revision) after \(identity.writes) writes")
        if let clock = identity.clock { print("clock     \(clock)") }
        for session in sessions where session.isLive {
            print("session   \(session.node.name), \(session.openRuns) runs in progress")
        }
        for warning in try await store.examine() { print("warning   \(warning)") }
        return 0
    }

    private static func accept(_ url: String, _ invocation: Invocation) async throws -> Int32 {
        let store = try openStore(url, mustExist: true)
        let identity = try await store.identify()
        guard invocation.flag("yes") else {
            let open = try await store.sessions().map(\.openRuns).reduce(0, +)
            print(
                """
                The store \(identity.id) is at \(HistoryCheckpoint(identity).progress).
                Accepting it ends every session and \(open) runs in progress, drops waiting starts,
                and skips all runs that were due until now. First stop any node that cannot reach
                this store, since its tasks may go on for minutes. To confirm, add --yes
                """
            )
            return 1
        }
        let holds = invocation.flag(RecoveryCommands.holdOption.name)
        if holds {
            try await HoldService.hold(
                in: store,
                because: "the store was restored",
                by: .command("store accept"),
                at: SystemClock.wall
            )
        }
        // The new epoch must also exceed that of any earlier acceptance that the restore undid.
        let seen = invocation.text("data").flatMap {
            HistoryWitness(path: "\($0)/history").view.seen
        }
        let accepted = try await store.acceptHistory(beyond: seen?.revision.epoch ?? 0)
        let next = holds ? RecoveryCommands.holdNote : "Members resume automatically"
        print("Accepted at \(HistoryCheckpoint(accepted).progress). \(next)")
        return 0
    }

    private static func backUp(_ url: String, to target: String?) async throws -> Int32 {
        guard let target, !target.isEmpty else {
            throw MemberError("--to is missing: name a file that does not exist yet")
        }
        try await backUpStore(url, to: target)
        print("Copied to \(target)")
        return 0
    }
}

internal import CommandTable
internal import Documents
internal import HostSetup
internal import LockLease
internal import Membership
internal import Operations
internal import Platform
internal import StoreOpening
internal import Vocabulary

/// Moves a stopped cluster from SQLite to a shared store, and points this host's members there.
enum MoveCommand {
    static let command = Command(
        "store move",
        "Moves a cluster from SQLite to PostgreSQL or etcd",
        details: """
            Stop all members first. The command copies the store, compares the counts, retires
            the old store, and writes the new URL into the file that --store-file names. If it is
            interrupted, run it again.
            """,
        options: MemberOptions.storeOptions + [
            .text("to", "URL", "The new store, which must be empty"),
            .text(
                "to-file",
                "FILE",
                "A file that contains the new store's URL; use it if the URL has a password",
                from: .files
            ),
            .flag("start-over", "Repeat a move from the old store, if the new store was lost"),
            .text(
                "output",
                short: "o",
                "FORMAT",
                "text or json",
                from: .choices(["text", "json"])
            ),
        ],
        examples: [
            Example(
                "rota-master store move --to postgres://rota@db1/rota",
                "Moves this host's cluster, and updates /etc/rota/store.url"
            )
        ]
    )

    /// Lets the move translate the notifier's saved position in the event feed to the new store.
    private static let notifier = LedgerFeedReader(
        key: MessageKeys.notifier,
        position: { bytes, _ in NotifierRecord(bytes).checkpoint.position },
        moved: { bytes, position in
            var record = NotifierRecord(bytes)
            record.checkpoint.position = position
            return record.bytes(nonce: RequestID.random.text)
        }
    )

    /// Copies the store, and returns how many records of each kind have moved.
    static let step = ServiceStep("move") { request in
        let target = try openMoveTarget(request.text("to"))
        return try await move(
            request.text("from"),
            to: target,
            startsOver: request["start_over"] == true
        )
    }

    static func run(_ invocation: Invocation, from old: String) async throws -> Int32 {
        var new = try targetURL(invocation)
        let setting = try StoreSetting(new)
        let file = invocation.text("store-file")
        var counts = Value.null  // It stays null if an earlier command has done the move.
        if case .sqlite(let path) = try StoreURL(old) {
            // Run as the members' user, so that a store they could not open fails here.
            let owner = HostUser.ownID == 0 ? HostUser.owner(of: path) : nil
            let user = owner ?? .own
            func move(to url: String) async throws -> Value {
                let request: Value = [
                    "from": .string(path), "to": .string(url),
                    "start_over": .bool(invocation.flag("start-over")),
                ]
                return try await step.run(request, as: user, of: .master)
            }
            if let file, let real = FileStore.realPath(file), let slash = real.lastIndex(of: "/") {
                let files = try StoreFiles(keeping: new, in: String(real[..<slash]), for: user)
                (new, counts) = (files.url, try await files.checked(by: move))
            } else {
                counts = try await move(to: new)
            }
            if let file { try save(new, in: file) }
        } else if try setting.isSame(as: StoreSetting(old)) {
            // The setting already names the new store; this refuses a copy that is not finished.
            _ = try await openStore(old).identify()
        } else {
            throw MemberError(
                """
                only a SQLite store can be moved. For other stores, see: rota cluster backup --help
                """
            )
        }
        if invocation.text("output") == "json" {
            let result = Value.object([
                "moved": counts, "store_file": file.map(Value.string) ?? .null,
            ])
            print(String(decoding: JSON.bytes(result), as: UTF8.self))
        } else if let file {
            print("Moved the cluster to the new store and updated \(file).")
            print("Start the members: systemctl start rota-master rota-node")
        } else {
            print(
                "Moved the cluster to the new store. Start each member with the new URL as --store"
            )
        }
        return 0
    }

    private static func targetURL(_ invocation: Invocation) throws -> String {
        switch (invocation.text("to"), invocation.text("to-file")) {
        case (let url?, nil): return url
        case (nil, let path?): return try MemberOptions.setting("to-file", in: path)
        default: throw MemberError("name the new store with either --to URL or --to-file FILE")
        }
    }

    private static func move(
        _ path: String,
        to target: any MoveTarget,
        startsOver: Bool
    ) async throws -> Value {
        let source = try openMoveSource(path: path)
        var shownAt = SystemClock.monotonic
        let move = StoreMove(from: source, to: target, readers: [.totals, notifier]) { progress in
            switch progress {
            case .copied(let kind, let count, let total):
                let now = SystemClock.monotonic
                guard count == total || shownAt.duration(to: now) >= .seconds(2) else { return }
                shownAt = now
                printProgress("  \(kind.rawValue): \(count) of \(total)")
            case .verified: printProgress("✓ the copy is complete")
            case .retired: printProgress("✓ the old store is retired")
            case .activated: printProgress("✓ the new store is active")
            }
        }
        do {
            try await move.run(isFormerTargetLost: startsOver)
        } catch {
            let advice =
                try source.retirement() == nil
                ? "The old store still works, and the move can be run again"
                : """
                The old store is retired, so members can no longer use it. Repeat the move \
                that retired it, with the same new store
                """
            throw MemberError("\(error)\n\(advice)")
        }
        var counts: [String: Value] = [:]
        for kind in MovedKind.allCases {
            counts[kind.rawValue] = .integer(Int64(try source.count(kind)))
        }
        return .object(counts)
    }

    /// Replaces the file in one step, and keeps its owner and mode.
    private static func save(_ url: String, in file: String) throws {
        let path = FileStore.realPath(file) ?? file
        let (owner, mode) = (HostUser.owner(of: path) ?? .own, FileStore.mode(of: path) ?? 0o600)
        let draft = path + ".moved"
        do {
            try FileStore.replace(draft, with: Array("\(url)\n".utf8))
            try FileStore.setOwner(draft, to: owner.userID, group: owner.groupID, mode: mode)
            try FileStore.move(draft, over: path)
        } catch {
            FileStore.discard(draft)
            throw MemberError(
                "the cluster has moved, but \(file) still names the old store: \(error). "
                    + "Write the new URL into it, and start the members"
            )
        }
        if mode & 0o004 != 0 {
            printProgress("! Every user can read \(file), and any password in it")
        }
    }

    private static func printProgress(_ line: String) {
        Terminal.write(Array("\(line)\n".utf8), to: .errors)
    }
}

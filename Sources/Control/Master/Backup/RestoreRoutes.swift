// The pages of a backup, handed back to a new cluster.

internal import HTTPService
internal import LockLease
internal import LogSink
internal import MemberAPI
internal import Operations
internal import Platform
internal import Vocabulary

/// The steps of a restore; a client may repeat each of them.
struct RestoreRoutes: Sendable {
    private static let path = "/v1/cluster/restores"
    private static let unreadable = Problem(
        .badRequest,
        "That is no page of a backup which release \(rotaVersion) can read.",
        hint: "restore into the release that made the backup, or a newer one"
    )

    let master: MasterParts

    var routes: [Route] {
        let access = Access.to(.restoreCluster)
        let head: BodyRule = ["backup", "format", "release"]
        let page: BodyRule = ["objects", "ledger", "past", "logs", "missing", "counts"]
        let piece: Schema = ["name": .text, "bytes": .integer]
        return [
            Route(
                "POST",
                Self.path + ":check",
                access,
                .does(
                    "Names what of a backup's page is too large for the store",
                    ["too_large": .list(piece), "hint": .text]
                ),
                body: page,
                check
            ),
            Route(
                "POST",
                Self.path,
                access,
                .does("Begins a restore with a backup's first page", .mapping),
                body: head,
                begin
            ),
            Route(
                "POST",
                Self.path + "/{id}/pages",
                access,
                .does("Restores a further page", ["taken": .list(.text)]),
                body: page,
                add
            ),
            Route(
                "POST",
                Self.path + "/{id}:finish",
                access,
                .does("Ends a restore", ["rev": .text]),
                finish
            ),
        ]
    }

    private func check(_ call: Call) async throws(Problem) -> HTTPResponse {
        let restore = try master.operations.restore(as: master.caller(call))
        let page = try call.document()
        let pieces = try await restore.oversized(Self.objects(in: page), Self.ledger(in: page))
        return .json([
            "too_large": .array(pieces.map { ["name": .string($0.name), "bytes": .of($0.bytes)] }),
            "hint": .string(pieces.isEmpty ? "" : Restore.sizeHint),
        ])
    }

    private func begin(_ call: Call) async throws(Problem) -> HTTPResponse {
        let restore = try master.operations.restore(as: master.caller(call))
        let head = try call.document()
        guard head["format"]?.integer == BackupRoutes.format,
            let mark = BackupMark(head["backup"] ?? .null)
        else { throw Self.unreadable }
        // A cluster without nodes is refused before anything is changed.
        _ = try LogRestore(master.logs)
        try await restore.begin(mark)
        master.log.info("restore.begun", ["backup": mark.id, "by": call.principal.name])
        return .json(mark.value)
    }

    private func add(_ call: Call) async throws(Problem) -> HTTPResponse {
        let restore = try master.operations.restore(as: master.caller(call))
        let mark = try await restore.backup(call.capture("id"))
        let page = try call.document()
        let past = try Self.read(page["past"]) { $0.string.flatMap(BackupForm.past) }
        let logs = try Self.read(page["logs"], by: SavedLog.all)
        let objects = try Self.objects(in: page)
        let ledger = try Self.ledger(in: page)
        if !ledger.isEmpty { try await restore.add(ledger) }
        if !logs.isEmpty { try await LogRestore(master.logs).send(logs) }
        if !past.isEmpty { try await restore.add(past) }
        let taken = try await restore.add(objects, from: mark)
        return .json(["taken": .array(taken.map { .string($0.description) })])
    }

    private static func objects(in page: Value) throws(Problem) -> [SavedObject] {
        try read(page["objects"]) { $0.string.flatMap(BackupForm.objects) }
    }

    private static func ledger(in page: Value) throws(Problem) -> [LedgerEntry] {
        try read(page["ledger"]) { $0.string.flatMap(BackupForm.ledger) }
    }

    private static func read<Item>(
        _ member: Value?,
        by reader: (Value) -> [Item]?
    ) throws(Problem) -> [Item] {
        guard let member else { return [] }
        guard let items = reader(member) else { throw unreadable }
        return items
    }

    private func finish(_ call: Call) async throws(Problem) -> HTTPResponse {
        let restore = try master.operations.restore(as: master.caller(call))
        let revision = try await restore.finish(call.capture("id")).description
        master.log.info("restore.finished", ["revision": revision, "by": call.principal.name])
        return .json(
            ["rev": .string(revision)],
            headers: [(name: "Rota-Revision", value: revision)]
        )
    }
}

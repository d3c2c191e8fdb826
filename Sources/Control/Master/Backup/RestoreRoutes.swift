// The pages of a backup, handed back to a new cluster.

internal import HTTPService
internal import LockLease
internal import LogSink
internal import MemberAPI
internal import Operations
internal import Platform
internal import Vocabulary

/// The three steps of a restore; a client may repeat each of them.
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
        return [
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
        let objects = try Self.read(page["objects"]) { $0.string.flatMap(BackupForm.objects) }
        let ledger = try Self.read(page["ledger"]) { $0.string.flatMap(BackupForm.ledger) }
        if !ledger.isEmpty { try await restore.add(ledger) }
        if !logs.isEmpty { try await LogRestore(master.logs).send(logs) }
        if !past.isEmpty { try await restore.add(past) }
        let taken = try await restore.add(objects, from: mark)
        return .json(["taken": .array(taken.map { .string($0.description) })])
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

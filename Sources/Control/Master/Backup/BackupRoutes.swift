// A backup of the whole cell, page by page.

internal import HTTPService
internal import LockLease
internal import Manifests
internal import MemberAPI
internal import Operations
internal import Vocabulary

/// `GET /v1/cluster/backup`: each answer has a `page` to keep and the `next` cursor.
struct BackupRoutes: Sendable {
    /// The version of the pages; it rises when an older master could not restore them.
    static let format: Int64 = 1
    /// A page comes back as a request, and a master takes 4 MiB.
    private static let textLimit = 4_000_000

    let master: MasterParts

    var routes: [Route] {
        [
            Route(
                "GET",
                "/v1/cluster/backup",
                .to(.backUpCluster),
                .does("Reads a page of a backup", ["page": .mapping, "next": .text.orNull]),
                takes: ["cursor"]
            ) { call async throws(Problem) in
                let (page, next) = try await page(for: call)
                return .json(
                    ["page": page, "next": next.map { .string($0.text) } ?? .null],
                    headers: [(name: "Cache-Control", value: "no-store")]
                )
            }
        ]
    }

    private func page(for call: Call) async throws(Problem) -> (Value, BackupCursor?) {
        let backup = try master.operations.backup(as: master.caller(call))
        guard let text = call.cursor else {
            let mark = try await backup.begin()
            // A store that is full or refused can still be backed up.
            try? await master.store.post([.audit(master.audit("backup.create", mark.id, call))])
            let head: Value = [
                "backup": mark.value, "format": .integer(Self.format),
                "release": .string(rotaVersion),
            ]
            return (head, .objects(after: nil, since: mark.revision))
        }
        switch BackupCursor(text) {
        case .objects(let key, let start):
            let (objects, last) = try await backup.objects(after: key, since: start)
            let next = last.map { BackupCursor.objects(after: $0, since: start) }
            return (try Self.page(of: objects), next ?? .ledger(after: ""))
        case .ledger(let key):
            let entries = try await backup.ledger(after: key)
            let next = entries.last.map { BackupCursor.ledger(after: $0.key) }
            return (
                ["ledger": .string(BackupForm.text(of: entries))], next ?? .skips(.init(job: nil))
            )
        case .skips(let place):
            let (skips, next) = try await backup.skips(at: place)
            let page: Value = [
                "past": .string(BackupForm.text(of: skips)),
                "counts": ["skips": .integer(Int64(skips.count))],
            ]
            return (page, next.map { .skips($0) } ?? .runs(before: nil))
        case .runs(let last):
            var page = RunPage(origin: master.logs)
            let next = await page.fill(
                with: try await backup.runs(before: last, limit: RunPage.runLimit)
            )
            return (page.value, next)
        case .log(let id, let rest):
            let run = try await master.ask { store async throws(StoreError) in
                try await store.run(id)
            }
            var page = RunPage(origin: master.logs)
            let next = await page.fill(with: rest, of: id, run)
            return (page.value, next)
        case nil:
            throw Problem(
                .badRequest,
                "That is no cursor of a backup.",
                hint: "Leave it out to begin"
            )
        }
    }

    private static func page(of objects: [SavedObject]) throws(Problem) -> Value {
        let text = BackupForm.text(of: objects)
        let records = objects.map(\.record).filter { !$0.isDeleted }
        if text.utf8.count > textLimit, let large = records.last {
            throw Problem(
                .tooLarge,
                "\(large.key) has \(large.body.count) bytes, and could not be restored.",
                hint: "make it smaller than 2.9 MB"
            )
        }
        let counts = Dictionary(grouping: records) { $0.key.kind.nameInBackupCounts }
        return [
            "objects": .string(text),
            "counts": .object(counts.mapValues { .integer(Int64($0.count)) }),
        ]
    }
}

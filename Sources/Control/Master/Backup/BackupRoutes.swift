// A backup of the whole cluster, page by page.

internal import Membership
internal import ClusterAccess
internal import API
internal import LockLease
internal import Manifests
internal import MemberAPI
internal import Operations
internal import Platform
internal import Vocabulary

/// `GET /v1/cluster/backup`, whose responses each have a `page` to save and the `next` cursor.
struct BackupRoutes: RouteGroup {
    /// The version of the pages; it rises when an older master could not restore them.
    static let format: Int64 = 1
    /// The size limit of a page, which a restore must send in a request of at most 4 MiB.
    private static let textLimit = 4_000_000

    let master: MasterContext

    var routes: [Route] {
        Route(Endpoints.backup, .to(.backUpCluster)) { request in
            let (page, next) = try await page(at: request.query.cursor, for: request.call)
            var view = BackupView()
            view.page = Encoded(page)
            view.next = next?.text
            return .json(view, headers: [(name: "Cache-Control", value: "no-store")])
        }
    }

    private func page(
        at cursor: String,
        for call: Call
    ) async throws -> (BackupPage, BackupCursor?) {
        let backup = try operations.backups.backup(as: master.caller(call))
        var page = BackupPage()
        guard cursor.isEmpty else {
            let (contents, next) = try await contents(at: BackupCursor(cursor), of: backup)
            page.contents = contents
            return (page, next)
        }
        let marker = try await backup.begin()  // An empty cursor asks for the first page.
        // A store that rejects the audit entry, as when it is full, can still be backed up.
        do throws(StoreError) {
            try await master.store.post([.audit(master.audit("backup.create", marker.id, call))])
        } catch {
            master.log.warning("backup.not-audited", ["backup": marker.id, "error": "\(error)"])
        }
        page.head.identity = marker.value
        page.head.pageFormat = Self.format
        page.head.release = rotaVersion
        return (page, .objects(after: nil, since: marker.revision))
    }

    /// A page and the next cursor; the order is objects, ledger, timers, skips, runs with logs.
    private func contents(
        at cursor: BackupCursor?,
        of backup: Backup
    ) async throws -> (BackupContents, BackupCursor?) {
        switch cursor {
        case .objects(let key, let start):
            // Read the keys first, since a rotation may remove the one that the objects still use.
            try await master.keys.fetch()
            let ring = master.keyRing
            let (objects, last) = try await backup.objects(after: key, since: start)
            let next = last.map { BackupCursor.objects(after: $0, since: start) }
            return (try await page(of: objects, encryptedWith: ring), next ?? .ledger(after: ""))
        case .ledger(let key):
            var entries = try await backup.ledger(after: key)
            let next = entries.last.map { BackupCursor.ledger(after: $0.key) }
            if next == nil { entries = try await backup.additionalEntries() }
            let page = BackupContents { $0.ledger = BackupCodec.text(of: entries) }
            return (page, next ?? .timers(after: nil))
        case .timers(let last):
            let timers = try await backup.timers(after: last)
            // Omit the page if there are no timers, so that an earlier release can restore.
            guard let last = timers.last else {
                return try await contents(at: .skips(.init(job: nil)), of: backup)
            }
            var page = BackupContents()
            page.timers = BackupCodec.text(of: timers)
            page.counts = ["timers": timers.count]
            return (page, .timers(after: last.id))
        case .skips(let position):
            let (skips, next) = try await backup.skips(at: position)
            var page = BackupContents()
            page.history = BackupCodec.text(of: skips)
            page.counts = ["skips": skips.count]
            return (page, next.map { .skips($0) } ?? .runs(before: nil))
        case .runs(let last):
            var page = RunPage(origin: master.logs)
            let next = await page.fill(
                with: try await backup.runs(before: last, limit: RunPage.runLimit)
            )
            return (page.contents, next)
        case .log(let id, let rest):
            let run = try await master.store.run(id)
            var page = RunPage(origin: master.logs)
            let next = await page.fill(with: rest, of: id, run)
            return (page.contents, next)
        case nil:
            throw Problems.routes.backupCursorInvalid()
        }
    }

    /// A page of objects; if any has a secret, it carries `ring`, encrypted for the recovery file.
    private func page(
        of objects: [SavedObject],
        encryptedWith ring: KeyRing
    ) async throws -> BackupContents {
        var page = try Self.page(of: objects)
        guard objects.contains(where: \.mayHaveSecrets),
            let recovery = try await RecoveryRecord.read(from: master.store)
        else { return page }
        page.recoveryFile = RecoveryFile.name(for: recovery.identity)
        page.encryptedKeys = RecoveryFile.encrypt(ring.text, for: recovery.identity)
        return page
    }

    private static func page(of objects: [SavedObject]) throws -> BackupContents {
        let text = BackupCodec.text(of: objects)
        let records = objects.map(\.record).filter { !$0.isDeleted }
        if text.utf8.count > textLimit, let large = records.last {
            throw Problems.routes.tooLargeToRestore("\(large.key)", large.body.count)
        }
        var page = BackupContents()
        page.objects = text
        let kinds = Dictionary(grouping: records, by: \.key.kind.nameInBackupCounts)
        page.counts = kinds.mapValues(\.count)
        return page
    }
}

extension SavedObject {
    var mayHaveSecrets: Bool { record.key.kind.manifestKind?.hasEncryptedValues == true }
}

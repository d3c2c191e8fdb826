internal import Sealing
internal import Membership
internal import Manifests
internal import API
internal import Fields
internal import LockLease
internal import LogSink
internal import MemberAPI
internal import Operations
internal import Platform
internal import Vocabulary

/// The steps of a restore: check sizes, begin, send each page, and finish; each may be repeated.
struct RestoreRoutes: RouteGroup {
    private static let unreadable = Problems.routes.backupPageUnreadable(rotaVersion)

    let master: MasterContext

    var routes: [Route] {
        let access = Access.to(.restoreCluster)
        Route(Endpoints.checkRestore, access) { request in
            let restore = try operations.backups.restore(as: caller(request))
            let pieces = try await restore.oversized(
                Self.read(request.body.objects, by: BackupCodec.objects),
                Self.read(request.body.ledger, by: BackupCodec.ledger)
            )
            var view = OversizeView()
            view.pieces = pieces.map { piece in
                OversizeView.Piece { view in
                    view.name = piece.name
                    view.bytes = piece.bytes
                }
            }
            view.hint = pieces.isEmpty ? "" : Restore.sizeHint
            return view
        }
        Route(Endpoints.beginRestore, access) { request in
            let restore = try operations.backups.restore(as: caller(request))
            guard request.body.pageFormat == BackupRoutes.format,
                let marker = request.body.identity.flatMap(BackupIdentity.init)
            else { throw Self.unreadable }
            // This throws if no node is alive to take the logs, before anything is changed.
            _ = try LogRestore(master.logs)
            try await restore.begin(marker, release: request.body.release)
            master.log.info(
                "restore.begun",
                ["backup": marker.id, "by": request.call.principal.name]
            )
            return BackupMarkView(lenient: marker.value)
        }
        Route(Endpoints.restorePage, access) { request in
            let restore = try operations.backups.restore(as: caller(request))
            let marker = try await restore.backup(request.path)
            let page = request.body
            let past = try Self.read(page.history, by: BackupCodec.history)
            let logs = try Self.read(page.logs.map(Value.array), by: SavedLog.all)
            let objects = try objects(in: page)
            let ledger = try Self.read(page.ledger, by: BackupCodec.ledger)
            let timers = try Self.read(page.timers, by: BackupCodec.timers)
            if !timers.isEmpty { try await restore.add(timers) }
            if !ledger.isEmpty { try await restore.add(ledger) }
            if !logs.isEmpty { try await LogRestore(master.logs).send(logs) }
            if !past.isEmpty { try await restore.add(past) }
            let taken = try await restore.add(objects, from: marker)
            return RestoredPageView { $0.taken = taken.map(\.description) }
        }
        Route(Endpoints.finishRestore, access) { request in
            let call = request.call
            let restore = try operations.backups.restore(as: caller(request))
            var view = RestoredView()
            view.revision = try await restore.finish(request.path)
            let revision = view.revision.description
            master.log.info("restore.finished", ["revision": revision, "by": call.principal.name])
            return .json(view, headers: [view.revision.header])
        }
        Route(Endpoints.restoreSecrets, access, restoreSecrets)
    }

    /// Re-encrypts for this cluster the stored secrets that the old keys in the request decrypt.
    private func restoreSecrets(
        _ request: APIRequest<Nothing, Nothing, SecretsRestoreRequest>
    ) async throws -> RestoredView {
        guard let old = ifValid({ try KeyRing(text: request.body.keys) }) else {
            throw Self.unreadable
        }
        let audit = master.audit("restore.decrypt", old.clusterFingerprint, request.call)
        try await master.store.post([.audit(audit)])
        try await master.keys.adoptValues(encryptedWith: old)
        let revision = try await master.store.identify().head.revision
        return RestoredView { $0.revision = revision }
    }

    /// The page's objects, with the secrets that its `keys` decrypt encrypted for this cluster.
    private func objects(in page: BackupContents) throws -> [SavedObject] {
        let objects = try Self.read(page.objects, by: BackupCodec.objects)
        guard let keys = page.keys else { return objects }
        guard let old = ifValid({ try KeyRing(text: keys) })?.vault else { throw Self.unreadable }
        return objects.map { object in
            var record = object.record
            guard object.mayHaveSecrets,
                let body = EncryptedValues(of: record).body(movedFrom: old, to: master.vault)
            else { return object }
            record.body = body
            record.digest = Hashing.digest(body)
            return SavedObject(record, cursor: object.cursor)
        }
    }

    private static func read<Packed, Item>(
        _ packed: Packed?,
        by reader: (Packed) -> [Item]?
    ) throws -> [Item] {
        guard let packed else { return [] }
        guard let items = reader(packed) else { throw unreadable }
        return items
    }
}

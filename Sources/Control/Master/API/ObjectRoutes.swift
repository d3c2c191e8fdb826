// Routes that list, show and delete the objects that only manifests create and change.

internal import API
internal import Manifests
internal import MemberAPI
internal import Operations
internal import Sealing
internal import Vocabulary

/// The routes of one kind of object.
struct ObjectRoutes<View: Payload>: RouteGroup {
    let master: MasterContext
    let endpoints: ObjectEndpoints<View>
    /// Builds one view for each record; the records belong to one tenant.
    let views: @Sendable ([ObjectRecord]) async throws -> [View]

    var routes: [Route] {
        Route(endpoints.list, .role(.reader)) { request in
            try await master.waitForMinRevision(of: request.call)
            let page = try await master.replica.page(
                of: kind,
                in: request.tenant,
                within: request.call.filter,
                behind: request.query.cursor,
                limit: request.query.limit ?? PageLimits.items
            )
            return ListSlice(page.items, next: page.next, cursor: \.key.name)
                .listing(of: try await views(page.items))
        }
        Route(endpoints.show, .role(.reader)) { request in
            try await views([master.editor.record(request.key(kind))])[0]
        }
        Route(endpoints.delete, .to(.applyManifests)) { request in
            let record = try await operations.manifests.remove(
                kind,
                request.path,
                expecting: try request.expectation(),
                as: caller(request),
                try request.intent()
            )
            return .deleted(record, request.query)
        }
    }

    private var kind: ObjectKind { endpoints.kind.objectKind }
}

extension MasterAPI {
    /// Generic routes for every kind that has none of its own, so a new kind needs no code here.
    static func objectRoutes(_ master: MasterContext) -> [Route] {
        func routes<Spec: NamedSpec>(of kind: ManifestKind, _: Spec.Type) -> [Route] {
            ObjectRoutes(master: master, endpoints: ObjectEndpoints(kind)) { records in
                let vault = master.vault
                return records.map { record in
                    var view = ObjectView<Spec, ObjectStatus>(record)
                    if kind.hasEncryptedValues {
                        view.status = ObjectStatus(of: record, for: vault)
                    }
                    return view
                }
            }.routes
        }
        let pools = ObjectRoutes(master: master, endpoints: Endpoints.pools, views: master.views)
        let others = ManifestKind.allCases.filter { !$0.isEditedByVersion && $0 != .pool }
        return pools.routes + others.flatMap { routes(of: $0, $0.specType) }
    }
}

extension ObjectStatus {
    /// The status of an object's encrypted values; `nil` if there is nothing to report.
    ///
    /// A value counts as missing if `vault` cannot decrypt it, as after a restore.
    fileprivate init?(of record: ObjectRecord, for vault: Vault) {
        self.init()
        let values = EncryptedValues(of: record)
        missingSecrets = values.missingFields(for: vault)
        valueChangedAt = values.writtenAt
        if missingSecrets.isEmpty, valueChangedAt == nil { return nil }
    }
}

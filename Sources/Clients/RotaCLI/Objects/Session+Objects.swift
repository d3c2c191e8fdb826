// Lets a command fetch objects such as jobs and pools, and report changes to them.
//
// An object's title is its kind and name, as in `pool/db`.

internal import API
internal import ClusterAccess
internal import Manifests
internal import Vocabulary

extension Session {
    func object(_ kind: ManifestKind, _ name: String) async throws(Failure) -> ObjectNoun.Object {
        do throws(Failure) {
            return try await api.get(Endpoints.objects(of: kind).show(name))
        } catch  where kind == .pool && error.code == .failed {
            // Masters of release 0.2.0 have no endpoint for a single pool.
            let pools = try await api.objects(of: kind)
            if let pool = pools.first(where: { $0.head.name == name }) { return pool }
            throw Noun.object(kind).missing(name)
        }
    }

    func objectIfAny(
        _ kind: ManifestKind,
        _ name: String
    ) async throws(Failure) -> ObjectNoun.Object? {
        try await ifFound { try await object(kind, name) }
    }

    func writer(_ kind: ManifestKind, _ name: String) -> ObjectWriter {
        ObjectWriter(kind: kind, name: name, session: self)
    }

    /// Applies manifests; an error refers to them by name instead of by position.
    func apply(_ items: [Value], query: ApplyQuery) async throws(Failure) -> Changed<AppliedView> {
        try await requireSecrets(for: items)
        let request = Endpoints.apply(query: query, body: ApplyRequest(items))
        do { return try await api.change(request) } catch { throw error.naming(items) }
    }

    /// Fetches the tenant that the command acts in, or returns `nil` if there is none yet.
    func ownTenant() async throws(Failure) -> (name: String, spec: SpecTree<TenantSpec>)? {
        var name = settings.cluster.tenant
        if name == nil { name = try await api.get(Endpoints.whoami()).tenant }
        guard let name, !name.isEmpty else { return nil }
        let tenant = try await ifFound { try await api.get(Endpoints.tenant(name)) }
        return tenant.map { (name, $0.spec) }
    }

    func report(_ title: String, _ done: String, _ change: Changed<some Payload>) {
        report("\(title) \(done)", change, as: [title])
    }

    /// Reports a change to the objects `titles`, with the master's response and revision.
    func report(_ message: String, _ change: Changed<some Payload>, as titles: [String]) {
        report(message, revision: change.revision, object: change.response.value, as: titles)
    }

    /// Reports a change that has no revision, and that resulted in `item`.
    func report(_ message: String, _ item: Encoded<some Titled>) {
        report(message, object: item.value, as: item.content.title)
    }

    /// Prints what `plan` changes in each object, and how many stay unchanged.
    func printPlan(_ plan: AppliedView) { printWrapped(plan.text(settings.styler), indent: 6) }

    func write(_ text: String, to path: String) throws(Failure) {
        try Failure.wrapping { try system.files.write(path, Array(text.utf8), mode: 0o600) }
    }
}

extension ChangeReport {
    mutating func add(_ title: String, _ done: String, _ change: Changed<some Payload>) {
        add("\(title) \(done)", revision: change.revision, object: change.response.value, as: title)
    }
}

extension APIClient {
    func objects(
        of kind: ManifestKind,
        limit: Int = .max
    ) async throws(Failure) -> [ObjectNoun.Object] {
        try await list(Endpoints.objects(of: kind).list(), limit: limit)
    }
}

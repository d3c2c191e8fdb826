internal import API
internal import Manifests
internal import Vocabulary

/// Creates or updates one object; an update fails if the object has changed since it was `seen`.
///
/// Jobs are updated through the job endpoints, which an app-scoped token may also use, and other
/// kinds by applying a manifest. An unchanged encrypted value is sent as the placeholder that the
/// master showed for it, which tells the master to keep the value.
struct ObjectWriter {
    typealias Object = ObjectNoun.Object
    typealias Change = Changed<AnyObjectView>

    let kind: ManifestKind
    let name: String
    let session: Session

    func replace(_ seen: Object, by spec: Value) async throws(Failure) -> Change {
        guard kind == .job else { return try await save(spec, basedOn: Version(seen.head.version)) }
        let body = ObjectRequest<JobSpec>(name: name, spec: SpecTree(spec))
        return try await send(Endpoints.replaceJob(name, body: body), over: seen)
    }

    /// Applies `patch`, a merge patch, to the object's spec.
    func patch(_ seen: Object, with patch: Value) async throws(Failure) -> Change {
        guard kind == .job else { return try await replace(seen, by: seen.spec.patched(by: patch)) }
        let request = Endpoints.patchJob(name, body: SpecRequest(SpecTree(patch)))
        return try await send(request, over: seen)
    }

    /// Does a dry run of ``patch(_:with:)``, and returns the job as it would be, or else `seen`.
    func check(_ seen: Object, with patch: Value) async throws(Failure) -> Value {
        let dryRun = DryRunQuery(isDryRun: true)
        guard kind == .job else {
            let manifest = Manifest(.object(kind), name: name, spec: seen.spec.patched(by: patch))
            let query = ApplyQuery { $0.dryRun = dryRun }
            _ = try await session.apply([manifest.encoded], query: query)
            return seen.value.patched(by: ["status": .null])
        }
        let request = Endpoints.patchJob(name, query: dryRun, body: SpecRequest(SpecTree(patch)))
        return try await session.api.change(request, ifVersion: seen.head.version).response.value
    }

    /// Creates the object, failing if another client has just created it.
    func add(_ spec: Value) async throws(Failure) -> Change {
        try await create { version async throws(Failure) in try await save(spec, basedOn: version) }
    }

    /// Creates the object by calling `send` with version 0, which means that it must not exist yet.
    ///
    /// If an older master rejects that although the name is free, calls `send` again with `nil`.
    func create<Response>(
        by send: (Version?) async throws(Failure) -> Response
    ) async throws(Failure) -> Response {
        do throws(Failure) {
            return try await send(Version(0))
        } catch {
            // Masters before 0.3.0 treat version 0 as the version of a deleted object.
            guard error.code == .conflict, try await session.objectIfAny(kind, name) == nil else {
                throw error
            }
            return try await send(nil)
        }
    }

    /// Applies `spec` as a manifest; without a `version`, it overwrites unconditionally.
    ///
    /// For machine-readable output, the response is the object as read back from the master, never
    /// `spec`, which may contain secrets. Otherwise the response is null.
    func save(_ spec: Value, basedOn version: Version?) async throws(Failure) -> Change {
        var manifest = Manifest(.object(kind), name: name, spec: spec)
        manifest.version = version
        let change = try await session.apply([manifest.encoded], query: ApplyQuery())
        change.response.content.printWarnings(session)
        // The change has succeeded even if the object cannot be read back.
        let saved =
            await session.settings.format.isForPeople
            ? nil : ifAvailable { try await session.object(kind, name) }
        return Changed(response: saved ?? Encoded(reading: .null), revision: change.revision)
    }

    private func send(
        _ request: EndpointRequest<JobView>,
        over seen: Object
    ) async throws(Failure) -> Change {
        let change = try await session.api.change(request, ifVersion: seen.head.version)
        if let set = seen.head.applySet {
            session.printWarnings([Reasons.warnings.setMayUndo(set).text], about: seen.head.title)
        }
        return Changed(response: Encoded(reading: change.response.value), revision: change.revision)
    }
}

// Sends changed specs to a master.

internal import API
internal import Manifests
internal import Vocabulary

/// Updates an object, failing if it has changed since it was read as `seen`.
protocol ObjectWriter: Sendable {
    func replace(
        _ seen: ObjectNoun.Object,
        named name: String,
        by spec: Value,
        _ session: Session
    ) async throws(Failure) -> Changed<AnyObjectView>

    /// Applies `patch`, a merge patch, to the object's spec.
    func patch(
        _ seen: ObjectNoun.Object,
        named name: String,
        with patch: Value,
        _ session: Session
    ) async throws(Failure) -> Changed<AnyObjectView>
}

/// Writes an object of any kind by applying its manifest.
///
/// An encrypted value is sent as the placeholder that the master returned, which preserves it.
struct ManifestWriter: ObjectWriter {
    let kind: ManifestKind

    func replace(
        _ seen: ObjectNoun.Object,
        named name: String,
        by spec: Value,
        _ session: Session
    ) async throws(Failure) -> Changed<AnyObjectView> {
        try await save(spec, as: name, basedOn: Version(seen.head.version), session)
    }

    func patch(
        _ seen: ObjectNoun.Object,
        named name: String,
        with patch: Value,
        _ session: Session
    ) async throws(Failure) -> Changed<AnyObjectView> {
        try await replace(seen, named: name, by: seen.spec.patched(by: patch), session)
    }

    /// Creates the object `name`, failing if another client has just created it.
    func add(
        _ spec: Value,
        as name: String,
        _ session: Session
    ) async throws(Failure) -> Changed<AnyObjectView> {
        try await create(name, session) { version async throws(Failure) in
            try await save(spec, as: name, basedOn: version, session)
        }
    }

    /// Calls `send` to create the object `name` with version 0, which requires that it not exist.
    func create<Response>(
        _ name: String,
        _ session: Session,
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

    /// Saves `spec` as the object `name`; without a `version`, it overwrites unconditionally.
    ///
    /// Returns the master's view of the object, never `spec`, which may contain secrets.
    func save(
        _ spec: Value,
        as name: String,
        basedOn version: Version?,
        _ session: Session
    ) async throws(Failure) -> Changed<AnyObjectView> {
        var manifest = Manifest(.object(kind), name: name, spec: spec)
        manifest.version = version
        let items = [manifest.encoded]
        try await session.requireSecrets(for: items)
        let change: Changed<AppliedView>
        do throws(Failure) {
            change = try await session.api.change(Endpoints.apply(body: ApplyRequest(items)))
        } catch {
            throw error.naming(items)
        }
        change.response.content.printWarnings(session)
        // The change has succeeded even if the object cannot be read back.
        let saved =
            await session.settings.format.isForPeople
            ? nil : ifAvailable { try await session.object(kind, name) }
        return Changed(response: saved ?? Encoded(reading: .null), revision: change.revision)
    }
}

/// Writes jobs through the job endpoints, which an app-scoped token may also use.
struct JobWriter: ObjectWriter {
    func replace(
        _ seen: ObjectNoun.Object,
        named name: String,
        by spec: Value,
        _ session: Session
    ) async throws(Failure) -> Changed<AnyObjectView> {
        let body = ObjectRequest<JobSpec>(name: name, spec: SpecTree(spec))
        return try await send(Endpoints.replaceJob(name, body: body), over: seen, session)
    }

    func patch(
        _ seen: ObjectNoun.Object,
        named name: String,
        with patch: Value,
        _ session: Session
    ) async throws(Failure) -> Changed<AnyObjectView> {
        let request = Endpoints.patchJob(name, body: SpecRequest(SpecTree(patch)))
        return try await send(request, over: seen, session)
    }

    private func send(
        _ request: EndpointRequest<JobView>,
        over seen: ObjectNoun.Object,
        _ session: Session
    ) async throws(Failure) -> Changed<AnyObjectView> {
        let change = try await session.api.change(request, ifVersion: seen.head.version)
        session.printWarnings(
            seen.head.applySet.map { [Reasons.warnings.setMayUndo($0).text] } ?? [],
            about: seen.head.title
        )
        return Changed(response: Encoded(reading: change.response.value), revision: change.revision)
    }
}

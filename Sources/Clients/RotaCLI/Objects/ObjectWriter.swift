// How a changed spec reaches a master.

internal import API
internal import Manifests
internal import Vocabulary

/// Changes an object, unless somebody else has since it was `seen`.
protocol ObjectWriter: Sendable {
    func replace(
        _ seen: ObjectNoun.Object,
        named name: String,
        by spec: Value,
        _ session: Session
    ) async throws(Failure) -> Changed<AnyObjectView>

    /// `patch`: A merge patch of its spec.
    func patch(
        _ seen: ObjectNoun.Object,
        named name: String,
        with patch: Value,
        _ session: Session
    ) async throws(Failure) -> Changed<AnyObjectView>
}

/// Writes an object of any kind by applying its manifest.
///
/// A sealed value travels as the mark that the master has shown for it, and so stays.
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

    /// Makes the object `name`, which was not there a moment ago, unless somebody else was faster.
    func add(
        _ spec: Value,
        as name: String,
        _ session: Session
    ) async throws(Failure) -> Changed<AnyObjectView> {
        try await making(name, session) { version async throws(Failure) in
            try await save(spec, as: name, basedOn: version, session)
        }
    }

    /// Has `send` make the object `name`, based on the version that stands for none.
    func making<Answer>(
        _ name: String,
        _ session: Session,
        by send: (Version?) async throws(Failure) -> Answer
    ) async throws(Failure) -> Answer {
        do throws(Failure) {
            return try await send(Version(0))
        } catch {
            // Masters before 0.3.0 take version 0 for that of a deleted object.
            guard error.code == .conflict, try await session.objectIfAny(kind, name) == nil else {
                throw error
            }
            return try await send(nil)
        }
    }

    /// Makes `spec` that of the object `name`; without a `version`, whatever is there.
    ///
    /// The answer is the object as the master shows it, never `spec`, which may have secrets in it.
    func save(
        _ spec: Value,
        as name: String,
        basedOn version: Version? = nil,
        _ session: Session
    ) async throws(Failure) -> Changed<AnyObjectView> {
        var manifest = Manifest(.object(kind), name: name, spec: spec)
        manifest.version = version
        let items = [manifest.written]
        try await session.demandSecrets(for: items)
        let change: Changed<AppliedView>
        do throws(Failure) {
            change = try await session.api.change(Endpoints.apply(body: ApplyRequest(items)))
        } catch {
            throw error.naming(items)
        }
        change.answer.content.noteWarnings(session)
        // The change is made, also if it cannot be shown.
        let saved =
            await session.settings.format.isForPeople
            ? nil : ifAvailable { try await session.object(kind, name) }
        return Changed(answer: saved ?? Written(reading: .null), revision: change.revision)
    }
}

/// Writes jobs by their own routes, which a token for one app may use too.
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
        let question = Endpoints.patchJob(name, body: SpecRequest(SpecTree(patch)))
        return try await send(question, over: seen, session)
    }

    private func send(
        _ question: Question<JobView>,
        over seen: ObjectNoun.Object,
        _ session: Session
    ) async throws(Failure) -> Changed<AnyObjectView> {
        let change = try await session.api.change(question, ifVersion: seen.head.version)
        session.noteWarnings(
            seen.head.applySet.map { [Reasons.warnings.setMayUndo($0).text] } ?? [],
            about: seen.head.title
        )
        return Changed(answer: Written(reading: change.answer.value), revision: change.revision)
    }
}

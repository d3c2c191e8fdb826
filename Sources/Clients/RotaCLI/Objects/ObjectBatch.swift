internal import API
internal import Fields
internal import Manifests
internal import Vocabulary

/// The objects of one kind that a command changes: all of them, or none.
struct ObjectBatch {
    let noun: ObjectNoun
    let names: [String]
    let session: Session

    /// Commits the change that `describe` fills in for each name, in one commit.
    ///
    /// - Returns: `nil` if nothing was changed and ``oneByOne(checking:changing:)`` is needed: for
    ///   one object, a commit that is too large, an app's token, and a master before 0.5.0.
    func commit(
        _ describe: (inout EditsRequest.Item) -> Void
    ) async throws(Failure) -> Changed<AppliedView>? {
        guard (2...Limits.manifestEntries).contains(names.count) else { return nil }
        let items = names.map { name in
            EditsRequest.Item { item in
                (item.kind, item.name) = (OpenEnum(noun.kind), name)
                describe(&item)
            }
        }
        do throws(Failure) {
            return try await session.api.change(
                Endpoints.edit(body: EditsRequest { $0.items = items })
            )
        } catch {
            let status = error.response?.count("status")
            let isUnsupported = status == 405 || [.notFound, .notAllowed].contains(error.code)
            let isTooLarge = status == 413
            if isTooLarge || (isUnsupported && error.errors.isEmpty) { return nil }
            throw error.naming(names.map { ["kind": .string(noun.word), "name": .string($0)] })
        }
    }

    /// Checks every object by a dry run, and only then changes them in order.
    ///
    /// - Throws: An error that names the object, and those that have been changed before it.
    func oneByOne(
        checking check: (String) async throws(Failure) -> Void,
        changing change: (String) async throws(Failure) -> Void
    ) async throws(Failure) {
        guard names.count > 1 else {
            for name in names { try await change(name) }
            return
        }
        try await checkAll(by: check)
        for (index, name) in names.enumerated() {
            do { try await change(name) } catch { throw located(error, at: index, changed: index) }
        }
    }

    /// For machine-readable output, returns the current object with the `status` of its dry run.
    ///
    /// Only the response to a change of one job says what else that change affects.
    func document(after preview: Value) async -> Value {
        guard !session.settings.format.isForPeople else { return preview }
        let now = await ifAvailable { try await session.object(noun.kind, preview.text("name")) }
        let status = JobView.name(of: \.status)
        let object = now?.value ?? preview.patched(by: .object([DryRunQuery.name: .null]))
        return preview[status].map { object.with([status: $0]) } ?? object
    }

    /// Calls `check` for every object, and names the first that it refuses.
    func checkAll(by check: (String) async throws(Failure) -> Void) async throws(Failure) {
        for (index, name) in names.enumerated() {
            do { try await check(name) } catch { throw located(error, at: index, changed: 0) }
        }
    }

    private func located(_ failure: Failure, at index: Int, changed count: Int) -> Failure {
        let done = noun.titles(Array(names.prefix(count)))
        let state =
            count == 0
            ? "Nothing was changed." : "Of \(names.count), only these were changed: \(done)."
        let place = "It stopped at \(noun.title(names[index])). \(state)".sanitized
        return modified(failure) {
            $0.why = [failure.why, place].compactMap(\.self).joined(separator: "\n")
        }
    }
}

package import API
internal import Manifests
internal import Vocabulary

/// Patches, deletes, pauses and resumes several objects in one commit.
package struct EditService: OperationService {
    package let editor: Editor

    /// Performs all of `items` or none, each with the permission and checks that it needs alone.
    ///
    /// - Returns: One result for each item, in order.
    /// - Throws: The first refusal, located under `#/items` if it is about one item.
    package func edit(
        _ items: [EditsRequest.Item],
        as caller: Caller,
        _ intent: Intent = .once
    ) async throws -> [WrittenObject] {
        let repeated = Dictionary(grouping: items, by: \.title).filter { $1.count > 1 }.keys
        guard repeated.isEmpty else {
            throw Problem.field("items", Problems.manifests.namedTwice(repeated.sorted()))
        }
        var updates: [ObjectUpdate] = []
        for (index, item) in items.enumerated() {
            do { updates.append(try await update(item, as: caller)) } catch {
                throw error.problem.rebased(from: "#", to: "#/items/\(index)")
            }
        }
        return try await editor.update(all: updates, as: caller, intent)
    }

    private func update(_ item: EditsRequest.Item, as caller: Caller) async throws -> ObjectUpdate {
        let name = item.name
        if item.kind.known != .job { try caller.requireWholeTenant() }
        try caller.requireOwn(job: name)
        let expectation = item.version.map { ObjectExpectation.versions([Version($0)]) } ?? .present
        switch (item.kind.known, item.patch, item.deletes, item.pause, item.resume) {
        case (.job, let patch?, false, nil, nil):
            return try jobs.patching(name, with: patch, expectation, as: caller)
        case (let kind?, let patch?, false, nil, nil):
            return try manifests.patching(kind, name, with: patch, expectation, as: caller)
        case (.calendar, nil, true, nil, nil):
            return try calendars.deleting(name, expectation, as: caller)
        case (let kind?, nil, true, nil, nil):
            try caller.require(kind == .job ? .editJob : .applyManifests)
            return editor.deleting(caller.key(kind.objectKind, name), expectation)
        case (.job, nil, false, let pause?, nil):
            return try await pauses.pausing(
                name,
                reason: pause.reason ?? "",
                from: pause.start,
                until: pause.until,
                expectation,
                as: caller
            )
        case (.job, nil, false, nil, let resume?) where resume.cancelsPlanned:
            return try pauses.cancellingPlannedPauses(
                of: name,
                for: resume.reason,
                from: resume.start,
                expectation,
                as: caller
            )
        case (.job, nil, false, nil, let resume?) where resume.start == nil:
            return try pauses.resuming(name, from: resume.reason, expectation, as: caller)
        default: throw Problem.invalid(Problems.edits.oneChangeNeeded(), at: "#")
        }
    }
}

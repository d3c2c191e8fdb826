// Reads objects of any kind, changes them, and commits them together.

internal import LockLease
package import Manifests
package import Vocabulary

/// How one object is to change, given the state in which it is found.
package struct ObjectUpdate: Sendable {
    struct Plan {
        /// `nil` if the object stays as it is.
        var edit: ObjectEdit?
        var diff: [String] = []
        var warnings: [Reason] = []
        /// The errors that the stored object already has, and may keep.
        var tolerated: [FieldError] = []
    }

    let key: ObjectKey
    let expectation: ObjectExpectation
    /// Plans the edit of the stored record, which is `nil` if there is none; may be called again.
    let plan: @Sendable (ObjectRecord?, _ moment: Instant) async throws -> Plan
}

/// The result of an ``ObjectUpdate``.
package struct WrittenObject: Equatable, Sendable {
    package let record: ObjectRecord
    package let action: Manifest.Action
    /// The changed fields, if the update was a patch.
    package var diff: [String] = []
    /// What this edit changes besides the fields that it names, and notes on those.
    package var warnings: [Reason] = []

    /// Whether no object with this name existed before.
    package var isNew: Bool { action == .create }
}

extension Editor {
    /// An update of an object that must exist.
    func updating(
        _ key: ObjectKey,
        _ expectation: ObjectExpectation,
        by plan:
            @escaping @Sendable (ObjectRecord, _ moment: Instant) async throws -> ObjectUpdate.Plan
    ) -> ObjectUpdate {
        ObjectUpdate(key: key, expectation: expectation) { present, moment in
            // For a missing object, `record` throws the error that suggests a similar name.
            let found = if let present { present } else { try await record(key) }
            return try await plan(found, moment)
        }
    }

    /// The update that deletes an object; the commit fails if others still use it.
    func deleting(_ key: ObjectKey, _ expectation: ObjectExpectation) -> ObjectUpdate {
        updating(key, expectation) { record, _ in
            ObjectUpdate.Plan(edit: try expectation.deletion(of: record))
        }
    }

    /// Performs all of `updates` in one commit, or none of them.
    ///
    /// If another edit comes first, it begins again, up to ten times, unless every update expects
    /// an exact version.
    ///
    /// - Returns: One result for each update, in order.
    /// - Throws: The first refusal; if it concerns one update, it points to `#/items/INDEX`.
    /// - Complexity: One read of the store for each update, besides its own, and one commit.
    package func update(
        all updates: [ObjectUpdate],
        as caller: Caller,
        _ intent: Intent
    ) async throws -> [WrittenObject] {
        try await update(updates, as: caller, intent) { refusal, index in
            refusal.errors.isEmpty
                ? refusal.at("#/items/\(index)/name")
                : refusal.rebased(from: "#", to: "#/items/\(index)")
        }
    }

    /// Like ``update(all:as:_:)``, for one object.
    package func update(
        _ one: ObjectUpdate,
        as caller: Caller,
        _ intent: Intent
    ) async throws -> WrittenObject {
        try await update([one], as: caller, intent) { refusal, _ in refusal }[0]
    }

    private func update(
        _ updates: [ObjectUpdate],
        as caller: Caller,
        _ intent: Intent,
        locating: (Problem, _ index: Int) -> Problem
    ) async throws -> [WrittenObject] {
        let mayRetry = updates.contains { !$0.expectation.requiresExactState }
        // The expectation only selects whether to retry; each update checks its own.
        return try await retryingConflicts(mayRetry ? .anything : .absent) {
            let moment = await clock.timestamp()
            var budget = CommitBudget()
            var planned: [(present: ObjectRecord?, plan: ObjectUpdate.Plan)] = []
            for (index, update) in updates.enumerated() {
                let present = try await current(update.key)
                do {
                    let plan = try await update.plan(present, moment)
                    if plan.edit == nil, let present { try update.expectation.check(present) }
                    planned.append((present, plan))
                } catch { throw locating(error.problem, index) }
                try budget.add(planned[index].plan.edit?.body?.count ?? 0, replacing: present)
            }
            let edits = planned.compactMap(\.plan.edit)
            let tolerated = planned.flatMap(\.plan.tolerated)
            let records =
                edits.isEmpty
                ? [] : try await change(edits, as: caller, intent, tolerating: tolerated).records
            let written = Dictionary(records.map { ($0.key, $0) }) { first, _ in first }
            return try planned.map { present, plan in
                let result = if let edit = plan.edit { written[edit.key] } else { present }
                guard let record = result else { throw Problems.edits.commitEmpty() }
                let change: Manifest.Action =
                    if record.isDeleted { .delete } else if present == nil { .create } else {
                        .update
                    }
                return WrittenObject(
                    record: record,
                    action: plan.edit == nil ? .unchanged : change,
                    diff: plan.diff,
                    warnings: plan.warnings
                )
            }
        }
    }
}

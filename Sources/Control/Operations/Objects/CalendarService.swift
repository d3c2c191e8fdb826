internal import LockLease
internal import Manifests
package import Vocabulary

/// Creates, changes and deletes calendars.
package struct CalendarService: OperationService {
    package let editor: Editor

    /// The most jobs named in the error for a calendar that is in use.
    private static let listedJobLimit = 5

    /// Creates or replaces the calendar `name`, with immediate effect on the jobs that use it.
    ///
    /// - Throws: The errors in the name or spec, each located under `#/name` or `#/spec`, or an
    ///   error if `expectation` is not met.
    /// - Complexity: One read of the store and one commit; O(jobs of the tenant) if it has periods.
    package func put(
        _ name: String,
        _ spec: Value,
        expecting expectation: ObjectExpectation,
        as caller: Caller,
        _ intent: Intent = .once
    ) async throws -> WrittenObject {
        try caller.require(.editCalendar)
        let key = caller.key(.calendar, name)
        let update = ObjectUpdate(key: key, expectation: expectation) { present, moment in
            if present == nil { try ObjectName.check(name) }
            let expecting = try expectation.edit(of: key, on: present)
            // An edit of a certain version needs the calendar to exist; this throws otherwise.
            if case .version? = expecting { _ = try await editor.record(key) }
            return try await plan(spec, over: present, key, expecting, at: moment)
        }
        return try await editor.update(update, as: caller, intent)
    }

    /// Applies a merge patch to a calendar, in which `null` removes a field (RFC 7396).
    ///
    /// - Throws: As ``put(_:_:expecting:as:_:)``, or if there is no such calendar.
    /// - Complexity: As ``put(_:_:expecting:as:_:)``.
    package func patchCalendar(
        _ name: String,
        with patch: Value,
        expecting expectation: ObjectExpectation,
        as caller: Caller,
        _ intent: Intent = .once
    ) async throws -> WrittenObject {
        try caller.require(.editCalendar)
        let update = editor.updating(caller.key(.calendar, name), expectation) { record, moment in
            let merged = MergePatch.apply(patch, to: try Editor.decodeCalendar(record).spec)
            let expecting = try expectation.edit(of: record.key, on: record)
            return try await plan(merged, over: record, record.key, expecting, at: moment)
        }
        return try await editor.update(update, as: caller, intent)
    }

    /// Deletes a calendar that no job uses.
    ///
    /// - Returns: The calendar's tombstone.
    /// - Throws: If the calendar does not exist, does not meet `expectation`, or is in use.
    /// - Complexity: O(jobs of the tenant), two reads of the store and one commit.
    package func remove(
        _ name: String,
        expecting expectation: ObjectExpectation,
        as caller: Caller,
        _ intent: Intent = .once
    ) async throws -> ObjectRecord {
        try await editor.update(deleting(name, expectation, as: caller), as: caller, intent).record
    }

    func deleting(
        _ name: String,
        _ expectation: ObjectExpectation,
        as caller: Caller
    ) throws -> ObjectUpdate {
        try caller.require(.editCalendar)
        return editor.updating(caller.key(.calendar, name), expectation) { record, _ in
            // The check must see every edit that has been committed so far.
            try await editor.catchUp()
            let users = try await editor.calendarCache.jobs(using: record.key).map(\.name)
            guard users.isEmpty else {
                let named = Array(users.prefix(Self.listedJobLimit))
                let more = users.count > named.count ? users.count - named.count : nil
                throw Problems.edits.calendarInUse(record.key.name, named, more, users[0])
            }
            return ObjectUpdate.Plan(edit: try expectation.deletion(of: record))
        }
    }

    private func plan(
        _ value: Value,
        over present: ObjectRecord?,
        _ key: ObjectKey,
        _ expecting: EditExpectation?,
        at moment: Instant
    ) async throws -> ObjectUpdate.Plan {
        let spec = try Editor.calendarSpec(value, at: "#/spec")
        try await editor.calendarCache.checkPeriods(of: spec, key, at: "#/spec")
        let body =
            present?.validCalendar?.edited(with: spec, at: moment) ?? CalendarBody(spec: spec)
        let expecting = expecting ?? .unchanged(present)
        return ObjectUpdate.Plan(
            edit: Editor.put(CalendarDocument.encodeBody(body), as: key, expecting: expecting)
        )
    }
}

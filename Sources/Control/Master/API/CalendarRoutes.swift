// Calendars: list, show, put, patch, remove.

internal import JobIndex
internal import JobList
internal import CronEval
internal import Documents
internal import HTTPService
internal import LockLease
internal import Manifests
internal import MemberAPI
internal import Operations
internal import Vocabulary

/// The routes under `/v1/calendars`.
struct CalendarRoutes: Sendable {
    /// So many jobs are named where a calendar is in use.
    private static let namedJobs = 5
    private static let body = BodyRule(
        ["kind", "name", "spec", "tenant", "version"] + ObjectDocument.readOnlyFields
    )

    let master: MasterParts

    var routes: [Route] {
        [
            Route(
                "GET",
                "/v1/calendars",
                .role(.reader),
                .does(
                    "Lists or watches calendars",
                    .page(.calendar, ["rev": .text]),
                    media: RouteDescription.feed
                ),
                takes: [.tenants, "limit", "cursor", .toggle("watch"), "since", "mode"],
                list
            ),
            Route(
                "GET",
                "/v1/calendars/{name}",
                .role(.reader),
                .does("Shows a calendar", .calendar, statuses: [200, 304]),
                show
            ),
            Route(
                "PUT",
                "/v1/calendars/{name}",
                .to(.editCalendar),
                .does(
                    "Replaces or adds a calendar",
                    .calendar,
                    statuses: [200, 201],
                    terms: ["spec": .calendarSpec]
                ),
                takes: [.trial],
                body: Self.body,
                replace
            ),
            Route(
                "PATCH",
                "/v1/calendars/{name}",
                .to(.editCalendar),
                .does(
                    "Changes some fields of a calendar",
                    .calendar,
                    terms: ["spec": .calendarSpec]
                ),
                takes: [.trial],
                body: ["spec"],
                patch
            ),
            Route(
                "DELETE",
                "/v1/calendars/{name}",
                .to(.editCalendar),
                .does("Deletes a calendar that no job uses", .deleted),
                takes: [.trial],
                remove
            ),
        ]
    }

    private func key(_ call: Call) -> ObjectKey {
        ObjectKey(tenant: call.tenant, kind: .calendar, name: call.capture("name"))
    }

    // MARK: Reading

    private func list(_ call: Call) async throws(Problem) -> HTTPResponse {
        if call.toggle("watch") {
            return try await FeedAnswer.make(for: call, feed: master.feed, kinds: [.calendar])
        }
        try await ReadYourWrites.wait(for: call, feed: master.feed)
        let page = try await master.replica.page(
            of: .calendar,
            in: call.listedTenant,
            after: ListCursor.key(call, .calendar),
            limit: try call.number("limit", default: 50, in: 1...1_000)
        )
        return .json([
            "items": .array(page.map { Self.view($0, status: .null) }),
            "next": page.last.map { .string(ListCursor.text($0.key, call)) } ?? .null,
            "rev": .string(await master.replica.position().revision.description),
        ])
    }

    /// A calendar; of one that cannot be read, what is stored, and why not.
    private static func view(_ record: ObjectRecord, status: Value) -> Value {
        do throws(DocumentFaults) {
            let spec = try CalendarDocument.decodeBody(record.body).spec
            return Views.calendar(record, spec, status: status)
        } catch {
            var members = ObjectDocument.value(of: record).object ?? [:]
            members["unreadable"] = .string(error.description)
            members["status"] = status
            return .object(members)
        }
    }

    private func show(_ call: Call) async throws(Problem) -> HTTPResponse {
        let record = try await master.editor.record(key(call))
        guard !(try Conditions(call.request)).isKnown(record) else { return .unchanged(record) }
        return .json(try await view(record), headers: record.tags)
    }

    private func view(_ record: ObjectRecord) async throws(Problem) -> Value {
        let users = try await master.calendars.jobs(using: record.key).map(\.name)
        let status: Value = [
            "job_count": .integer(Int64(users.count)),
            "jobs": .array(users.prefix(Self.namedJobs).map { .string($0) }),
        ]
        return Self.view(record, status: status)
    }

    // MARK: Changing

    private func replace(_ call: Call) async throws(Problem) -> HTTPResponse {
        let basis = try call.basis()
        let document = try call.document()
        try call.checkTenant(of: document)
        let calendar: WrittenObject
        do throws(Problem) {
            calendar = try await master.operations.putCalendar(
                call.capture("name"),
                document["spec"] ?? [:],
                expecting: basis,
                as: master.caller(call),
                try call.intent()
            )
        } catch {
            throw error.naming(headersFor: key(call))
        }
        return try await answer(calendar, call)
    }

    private func patch(_ call: Call) async throws(Problem) -> HTTPResponse {
        let conditions = try Conditions(call.request).demanded()
        let calendar = try await master.operations.patchCalendar(
            call.capture("name"),
            with: try call.document()["spec"] ?? [:],
            expecting: conditions.expectation,
            as: master.caller(call),
            try call.intent()
        )
        return try await answer(calendar, call)
    }

    private func answer(
        _ calendar: WrittenObject,
        _ call: Call
    ) async throws(Problem) -> HTTPResponse {
        .changed(
            try await view(calendar.record),
            call,
            status: calendar.isNew ? 201 : 200,
            headers: calendar.record.tags
        )
    }

    private func remove(_ call: Call) async throws(Problem) -> HTTPResponse {
        let conditions = try Conditions(call.request).demanded()
        let record = try await master.operations.removeCalendar(
            call.capture("name"),
            expecting: conditions.expectation,
            as: master.caller(call),
            try call.intent()
        )
        return .deleted(record, call)
    }
}

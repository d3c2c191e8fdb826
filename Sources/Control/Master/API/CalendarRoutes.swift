// Calendars: list, show, put, patch, remove.

internal import API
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
    let master: MasterContext

    var routes: [Route] {
        [
            Route(Endpoints.calendars, .role(.reader), replying: list),
            Route(Endpoints.calendar, .role(.reader), replying: show),
            Route(Endpoints.replaceCalendar, .to(.editCalendar), replying: replace),
            Route(Endpoints.patchCalendar, .to(.editCalendar), replying: patch),
            Route(Endpoints.deleteCalendar, .to(.editCalendar), replying: remove),
        ]
    }

    private func key(_ request: APIRequest<String, some Payload, some Payload>) -> ObjectKey {
        ObjectKey(tenant: request.call.tenant, kind: .calendar, name: request.path)
    }

    // MARK: Reading

    private func list(
        _ request: APIRequest<Nothing, CalendarsQuery, Nothing>
    ) async throws(Problem) -> Reply<CalendarListing> {
        let call = request.call
        if request.query.watch.isWatching {
            return .other(
                try await FeedResponse.make(for: call, feed: master.feed, kinds: [.calendar])
            )
        }
        try await master.waitForMinRevision(of: call)
        let records = try await master.replica.page(
            of: .calendar,
            in: call.listedTenant,
            after: ListCursor.key(request.query.page, call, .calendar),
            limit: request.query.page.limit ?? 50
        )
        var listing = CalendarListing(all: records.map(CalendarView.init))
        listing.next = records.last.map { ListCursor.text($0.key, call) }
        listing.more = ListRevisionView(await master.replica.position().revision)
        return .json(listing)
    }

    private func show(
        _ request: APIRequest<String, Nothing, Nothing>
    ) async throws(Problem) -> Reply<CalendarView> {
        let record = try await master.editor.record(key(request))
        let conditions = try Conditions(request.call.request)
        guard !conditions.isKnown(record) else { return .unchanged(record) }
        return .json(try await view(record), headers: record.versionHeaders)
    }

    private func view(_ record: ObjectRecord) async throws(Problem) -> CalendarView {
        var view = CalendarView(record)
        let users = try await master.calendars.jobs(using: record.key)
        view.status = CalendarView.Status(usedBy: users.map(\.name))
        return view
    }

    // MARK: Changing

    private func replace(
        _ request: APIRequest<String, TrialQuery, ObjectRequest<CalendarSpec>>
    ) async throws(Problem) -> Reply<CalendarView> {
        let call = request.call
        let expectation = try call.expectation(orVersion: request.body.version)
        try call.checkTenant(request.body.tenant)
        let calendar: WrittenObject
        do throws(Problem) {
            calendar = try await master.operations.calendars.put(
                request.path,
                request.body.spec.value,
                expecting: expectation,
                as: master.caller(call),
                try call.intent(request.query)
            )
        } catch {
            throw error.naming(headersFor: key(request))
        }
        return try await reply(with: calendar, request.query)
    }

    private func patch(
        _ request: APIRequest<String, TrialQuery, SpecRequest<CalendarSpec>>
    ) async throws(Problem) -> Reply<CalendarView> {
        let call = request.call
        let calendar = try await master.operations.calendars.patchCalendar(
            request.path,
            with: request.body.spec.value,
            expecting: try Conditions(call.request).required().expectation,
            as: master.caller(call),
            try call.intent(request.query)
        )
        return try await reply(with: calendar, request.query)
    }

    private func reply(
        with calendar: WrittenObject,
        _ query: TrialQuery
    ) async throws(Problem) -> Reply<CalendarView> {
        var view = try await view(calendar.record)
        view.isDryRun = query.isDryRun
        return .changed(
            view,
            query,
            status: calendar.status,
            headers: calendar.record.versionHeaders
        )
    }

    private func remove(
        _ request: APIRequest<String, TrialQuery, Nothing>
    ) async throws(Problem) -> Reply<DeletedView> {
        let call = request.call
        let record = try await master.operations.calendars.remove(
            request.path,
            expecting: try Conditions(call.request).required().expectation,
            as: master.caller(call),
            try call.intent(request.query)
        )
        return .deleted(record, request.query)
    }
}

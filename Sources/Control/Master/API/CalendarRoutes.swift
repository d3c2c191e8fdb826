internal import API
internal import JobList
internal import MemberAPI
internal import Operations
internal import Vocabulary

/// The routes under `/v1/calendars`.
struct CalendarRoutes: RouteGroup {
    let master: MasterContext

    var routes: [Route] {
        Route(Endpoints.calendars, .role(.reader)) { request in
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
                within: call.filter,
                after: ListCursor.key(request.query.page, call, .calendar),
                limit: request.query.page.limit ?? 50
            )
            var listing = CalendarListing(all: records.map(CalendarView.init))
            listing.next = records.last.map { ListCursor.text($0.key, call) }
            listing.more.revision = await master.replica.position().revision
            return .json(listing)
        }
        Route(Endpoints.calendar, .role(.reader)) { request in
            let record = try await master.editor.record(request.key(.calendar))
            let conditions = try Conditions(request.call.request)
            guard !conditions.isKnown(record) else { return .unchanged(record) }
            return .json(
                try await view(record, request.call.filter),
                headers: record.versionHeaders
            )
        }
        Route(Endpoints.replaceCalendar, .to(.editCalendar)) { request in
            let calendar = try await request.replace(.calendar) { expectation in
                try await operations.calendars.put(
                    request.path,
                    request.body.spec.value,
                    expecting: expectation,
                    as: caller(request),
                    try request.intent()
                )
            }
            return try await reply(with: calendar, request.query)
        }
        Route(Endpoints.patchCalendar, .to(.editCalendar)) { request in
            let calendar = try await operations.calendars.patchCalendar(
                request.path,
                with: request.body.spec.value,
                expecting: try request.requiredExpectation(),
                as: caller(request),
                try request.intent()
            )
            return try await reply(with: calendar, request.query)
        }
        Route(Endpoints.deleteCalendar, .to(.editCalendar)) { request in
            let record = try await operations.calendars.remove(
                request.path,
                expecting: try request.requiredExpectation(),
                as: caller(request),
                try request.intent()
            )
            return .deleted(record, request.query)
        }
    }

    private func view(_ record: ObjectRecord, _ filter: AppFilter) async throws -> CalendarView {
        var view = CalendarView(record)
        let users = try await master.calendars.jobs(using: record.key)
        view.status = CalendarView.Status(usedBy: users.map(\.name).filter(filter.admits))
        return view
    }

    private func reply(
        with calendar: WrittenObject,
        _ query: DryRunQuery
    ) async throws -> Reply<CalendarView> {
        var view = try await view(calendar.record, .all)
        view.isDryRun = query.isDryRun
        return .changed(
            view,
            query,
            status: calendar.status,
            headers: calendar.record.versionHeaders
        )
    }
}

// The days of a calendar before it is saved: from a spec, a file or an address.

internal import CronEval
internal import HTTPClient
internal import HTTPService
internal import Manifests
internal import MemberAPI
internal import Operations
internal import Vocabulary

/// `POST /v1/calendars:preview` and `/v1/calendars:read`; neither changes anything.
struct CalendarDayRoutes: Sendable {
    /// A tenant's editor must not reach the master's own network through it.
    private static let innerNetworks = """
        deny 127.0.0.0/8 10.0.0.0/8 172.16.0.0/12 192.168.0.0/16 100.64.0.0/10 ::1 fc00::/7
        """
    private static let years = 1970...2199

    let master: MasterParts

    var routes: [Route] {
        [
            Route(
                "POST",
                "/v1/calendars:preview",
                .role(.reader),
                .does(
                    "Lists the days that a calendar has in one year",
                    ["items": .list(.text)],
                    terms: ["spec": .calendarSpec, "year": .number(Self.years)]
                ),
                takes: ["year"],
                body: ["spec"],
                preview
            ),
            Route(
                "POST",
                "/v1/calendars:read",
                .to(.editCalendar),
                .does(
                    "Reads the days of an iCalendar text, or of one at an address",
                    ["spec": .calendarSpec, "notes": .list(.text)]
                ),
                takes: [.toggle("days_off")],
                body: ["text", "url"],
                read
            ),
        ]
    }

    private var today: CivilDate {
        CivilDate(daysSinceEpoch: master.clock.now.unixSeconds / 86_400)
    }

    private func preview(_ call: Call) throws(Problem) -> HTTPResponse {
        let year = try call.number("year", default: today.year, in: Self.years)
        let spec = try call.document()["spec"] ?? [:]
        let days: DaySet
        do throws(DocumentFaults) {
            days = try CalendarDocument.decodeSpec(spec).calendar.days
        } catch {
            throw Problem(error)
        }
        let dates = (1...12).flatMap { month in
            (1...31).compactMap { CivilDate(year: year, month: month, day: $0) }
        }
        return .json(["items": .of(dates.filter(days.contains).map(\.description))])
    }

    private func read(_ call: Call) async throws(Problem) -> HTTPResponse {
        let document = try call.document()
        let text = try call.text("text", of: document, example: "BEGIN:VCALENDAR …")
        let url = try call.text("url", of: document, example: "https://example.org/holidays.ics")
        let (field, bytes) =
            switch (text, url) {
            case (let text?, nil): ("text", Array(text.utf8))
            case (nil, let url?): ("url", try await fetch(url, for: call.principal))
            case _: throw .field("text", "send either text or url")
            }
        let file: ICalendar
        do throws(ICalendarError) { file = try ICalendar(parsing: bytes) } catch {
            throw .field(field, error.description)
        }
        let sorting = CalendarSorting(
            file.events,
            isWorkCalendar: call.toggle("days_off"),
            today: today
        )
        guard !sorting.isEmpty else { throw .field(field, "no event lasts a whole day") }
        return .json([
            "spec": .object(sorting.days(besides: 0).members),
            "notes": .of(file.notes.map { "\($0)" }),
        ])
    }

    private func fetch(_ url: String, for principal: Principal) async throws(Problem) -> [UInt8] {
        var call = HTTPCall(
            method: "GET",
            url: url.replacing(/^webcal:/, with: "https:"),
            timeout: .seconds(10),
            proxy: .none
        )
        (call.redirectLimit, call.maximumResponse) = (5, ICalendar.Limits.bytes)
        let answer: HTTPAnswer
        do {
            call.addresses = try AddressRule(
                principal.clusterRole == .admin ? "" : Self.innerNetworks
            )
            answer = try await HTTPClient().send(call)
        } catch {
            throw .field("url", "\(error). Download the file, and send that")
        }
        guard answer.status == 200 else { throw .field("url", "it answers HTTP \(answer.status)") }
        return answer.body
    }
}

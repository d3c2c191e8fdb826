internal import API
internal import CronEval
internal import HTTPClient
internal import Manifests
internal import MemberAPI
internal import Operations
internal import Vocabulary

/// `POST /v1/calendars:preview` and `:read`, which show the days of a calendar without saving it.
struct CalendarDayRoutes: RouteGroup {
    /// The address rule that keeps a tenant's editor from reaching the master's own network.
    private static let privateNetworksRule = """
        deny 127.0.0.0/8 10.0.0.0/8 172.16.0.0/12 192.168.0.0/16 100.64.0.0/10 ::1 fc00::/7
        """

    let master: MasterContext

    var routes: [Route] {
        Route(Endpoints.previewCalendar, .role(.reader)) { request in
            let year = request.query.year ?? today.year
            let days: DaySet
            do throws(FieldErrors) {
                days = try CalendarDocument.decodeSpec(request.body.spec.value).calendar.days
            } catch {
                throw Problem(error)
            }
            let dates = (1...12).flatMap { month in
                (1...31).compactMap { CivilDate(year: year, month: month, day: $0) }
            }
            return DaysView { $0.items = dates.filter(days.contains) }
        }
        Route(Endpoints.readCalendar, .to(.editCalendar)) { request in
            try caller(request).require(.editCalendar)
            let (field, bytes) =
                switch (request.body.text, request.body.url) {
                case (let text?, nil): ("text", Array(text.utf8))
                case (nil, let url?): ("url", try await fetch(url, for: request.call.principal))
                default: throw Problem.field("text", Problems.routes.textOrURL())
                }
            let file: ICalendar
            do throws(ICalendarError) { file = try ICalendar(parsing: bytes) } catch {
                throw Problem.field(field, .relaying(error.description))
            }
            let classifier = EventClassifier(
                file.events,
                isWorkCalendar: request.query.areDaysOff,
                today: today
            )
            guard !classifier.isEmpty else {
                throw Problem.field(field, Problems.routes.noWholeDayEvent())
            }
            return ICalendarView { view in
                view.spec = SpecTree(.object(classifier.days(besides: 0).members))
                view.notes = file.notes.map { "\($0)" }
            }
        }
    }

    private var today: CivilDate {
        CivilDate(daysSinceEpoch: master.clock.now.unixSeconds / 86_400)
    }

    private func fetch(_ url: String, for principal: Principal) async throws -> [UInt8] {
        var call = HTTPCall(
            method: "GET",
            url: url.replacing(/^webcal:/, with: "https:"),
            timeout: .seconds(10),
            proxy: .none
        )
        call.redirectLimit = 5
        call.maximumResponse = ICalendar.Limits.bytes
        let response: HTTPClientResponse
        do {
            call.addresses = try AddressRule(
                principal.clusterRole == .admin ? "" : Self.privateNetworksRule
            )
            response = try await HTTPClient().send(call)
        } catch {
            throw Problem.field("url", Problems.routes.downloadFailed("\(error)"))
        }
        guard response.status == 200 else {
            throw Problem.field("url", Problems.routes.urlReturnedStatus(response.status))
        }
        return response.body
    }
}

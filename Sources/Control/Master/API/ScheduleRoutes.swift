internal import API
internal import CronEval
internal import Manifests
internal import MemberAPI
internal import Operations
internal import Vocabulary

/// `POST /v1/schedules:preview`, which explains a schedule by the same code as the scheduler uses.
struct ScheduleRoutes: RouteGroup {
    let master: MasterContext

    var routes: [Route] { Route(Endpoints.previewSchedule, .role(.reader), preview) }

    private func preview(
        _ request: APIRequest<Nothing, LanguageQuery, ScheduleRequest>
    ) async throws -> ScheduleView {
        let body = request.body
        guard var text = body.schedule else { throw Problems.routes.scheduleMissing() }
        do { text = try ScheduleSentence.cron(of: text) } catch {
            throw Problems.routes.scheduleInvalid(error.reason).at("#/schedule")
        }
        let rules = try await rules(of: body, for: text, tenant: request.tenant)
        let after = try body.after.map(Self.parseTime) ?? master.clock.now
        let calendar = try await calendar(body.rules.calendar, tenant: request.tenant)
        let schedule: Schedule
        do throws(ScheduleError) {
            schedule = try Schedule(
                parsing: text,
                zone: body.timeZone,
                in: master.zones,
                seed: body.seed ?? "preview",
                rules: rules,
                calendar: calendar
            )
        } catch {
            throw Problems.routes.scheduleInvalid(error.reason).at("#/schedule")
        }
        var view = ScheduleView(schedule, at: after, in: request.query.language)
        view.items = schedule.upcoming(
            max(1, min(PageLimits.items, body.count ?? 10)),
            after: after
        )
        return view
    }

    /// The request's schedule rules, plus the anchor (the time from which intervals are counted).
    ///
    /// If the request's seed is the uid of one of the tenant's jobs, the anchor is the one that the
    /// job would get if it were saved with this schedule.
    private func rules(
        of body: ScheduleRequest,
        for text: String,
        tenant: String
    ) async throws -> ScheduleRules {
        var spec = JobSpec.blank
        spec.schedule = text
        spec.rules = body.rules
        var present: ObjectRecord?
        if spec.canBeAnchored, let seed = body.seed {
            present = try await master.replica.object(uid: UID(seed))
        }
        master.editor.chooseAnchor(
            of: &spec,
            replacing: present?.key.tenant == tenant ? present : nil
        )
        return spec.rules
    }

    private static func parseTime(_ text: String) throws -> Instant {
        if let time = Instant(rfc3339: text) { return time }
        throw Problems.queries.notATimestamp(nil, text).at("#/after", Problems.routes.notRfc3339())
    }

    /// Resolves `use` to a calendar rule, and throws if one of its calendars is missing.
    private func calendar(_ use: CalendarUse?, tenant: String) async throws -> CalendarRule? {
        guard let use else { return nil }
        let found = try await master.editor.calendars(use, tenant: tenant)
        if let missing = use.names.first(where: { found[$0] == nil }) {
            let absent = Problem.noSuch("calendar", missing)
            throw Problem(.fieldInvalid, absent.reason, hint: absent.hint).at(
                "#/calendar",
                Problems.routes.noSuchCalendar(missing)
            )
        }
        return use.rule(use.names.compactMap { found[$0] })
    }
}

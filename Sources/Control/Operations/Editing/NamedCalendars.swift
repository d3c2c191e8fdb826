// The calendars that the jobs of one request name.

internal import CronEval
internal import Manifests
internal import Vocabulary

/// Reads, decodes and counts each stored calendar of one tenant once, however many jobs name it.
///
/// The calendars of the first job that names any are exempt from the size limit.
struct NamedCalendars {
    /// The calendars in the request itself, by name, which override the stored ones.
    var given: [String: CalendarSpec] = [:]
    /// The result of decoding each stored calendar, by name; missing ones are left out.
    private var stored: [String: Result<DayCalendar, Problem>] = [:]
    private var budget = ByteBudget(Limits.commitBytes)

    init() {}

    /// The calendars that `use` names, by name; those missing are left out.
    mutating func calendars(
        _ use: CalendarUse,
        tenant: String,
        from editor: Editor
    ) async throws(Problem) -> [String: DayCalendar] {
        let isFirst = stored.isEmpty
        var found: [String: DayCalendar] = [:]
        for name in use.names {
            if let spec = given[name] {
                found[name] = spec.calendar
                continue
            }
            let key = ObjectKey(tenant: tenant, kind: .calendar, name: name)
            if stored[name] == nil, let record = try await editor.current(key) {
                guard budget.spend(record.body.count) || isFirst else {
                    throw Problems.edits.calendarsTooLarge(SizeText.format(budget.limit))
                }
                stored[name] = Result { () throws(Problem) in
                    try Editor.decodeCalendar(record).spec.calendar
                }
            }
            if let outcome = stored[name] { found[name] = try outcome.get() }
        }
        return found
    }
}

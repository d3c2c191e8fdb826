internal import CronEval
internal import Manifests
internal import Vocabulary

/// Parses and checks the job specs of one request, loading each calendar only once.
///
/// The total size of the loaded calendars is limited. The first job that loads any may exceed the
/// limit, so that a request with a single job never fails for this reason.
struct JobSpecReader {
    private let editor: Editor
    private let tenant: String
    /// The calendars in the request itself, by name, which override the stored ones.
    var givenCalendars: [String: CalendarSpec] = [:]
    /// The result of decoding each stored calendar, by name; missing ones are left out.
    private var stored: [String: Result<DayCalendar, any Error>] = [:]
    private var budget = ByteBudget(Limits.commitBytes)

    init(_ editor: Editor, tenant: String) {
        self.editor = editor
        self.tenant = tenant
    }

    /// Parses and checks one spec; see ``Editor/spec(_:replacing:tenant:at:)``.
    mutating func read(
        _ value: Value,
        replacing present: ObjectRecord?,
        at pointer: String
    ) async throws -> JobSpec {
        let zones = editor.zones
        var spec: JobSpec
        do {
            let complete = PingUUID.restored(in: value, from: present)
            spec = try JobDocument.decodeSpec(complete, zones: zones)
        } catch {
            throw Problem(error, pointer: pointer)
        }
        editor.chooseAnchor(of: &spec, replacing: present)
        guard let use = spec.rules.calendar else { return spec }
        let found = try await calendars(use)
        // List all names only if a calendar is missing, as a request may have thousands of jobs.
        var known: [String] = []
        if use.names.contains(where: { found[$0] == nil }) {
            known = await editor.names(of: .calendar, tenant: tenant) + givenCalendars.keys.sorted()
        }
        let errors = CalendarCheck.errors(of: spec, calendars: found, known: known, zones: zones)
        guard errors.isEmpty else { throw Problem(FieldErrors(errors), pointer: pointer) }
        return spec
    }

    /// The calendars that `use` names, by name; those missing are left out.
    mutating func calendars(_ use: CalendarUse) async throws -> [String: DayCalendar] {
        let isFirst = stored.isEmpty
        var found: [String: DayCalendar] = [:]
        for name in use.names {
            if let spec = givenCalendars[name] {
                found[name] = spec.calendar
                continue
            }
            let key = ObjectKey(tenant: tenant, kind: .calendar, name: name)
            if stored[name] == nil, let record = try await editor.current(key) {
                guard budget.spend(record.body.count) || isFirst else {
                    throw Problems.edits.calendarsTooLarge(SizeText.format(budget.limit))
                }
                stored[name] = Result {
                    try Editor.decodeCalendar(record).spec.calendar
                }
            }
            if let outcome = stored[name] { found[name] = try outcome.get() }
        }
        return found
    }
}

// Reads the current state of objects from the store, ahead of an edit.

package import CronEval
internal import Gossip
internal import JobList
internal import LockLease
internal import Manifests
package import Vocabulary

extension Editor {
    /// Reads the object from the store; `nil` if it is missing or deleted.
    package func current(_ key: ObjectKey) async throws(Problem) -> ObjectRecord? {
        try await recordOrTombstone(key).flatMap { $0.isDeleted ? nil : $0 }
    }

    func recordOrTombstone(_ key: ObjectKey) async throws(Problem) -> ObjectRecord? {
        try await convertingErrors { try await store.object(key) }
    }

    /// The record at `key`, whether or not it can be decoded; throws if there is none.
    package func record(_ key: ObjectKey) async throws(Problem) -> ObjectRecord {
        guard let record = try await current(key) else { throw await notFoundError(called: key) }
        return record
    }

    package func job(
        _ name: String,
        tenant: String
    ) async throws(Problem) -> (record: ObjectRecord, job: Job) {
        let record = try await record(ObjectKey(tenant: tenant, kind: .job, name: name))
        return (record, try Self.decode(record))
    }

    package static func decode(_ record: ObjectRecord) throws(Problem) -> Job {
        do {
            return try JobDocument.decodeBody(record.body)
        } catch {
            throw unreadable(record, error)
        }
    }

    /// Decodes as much of a job as possible, so that it can be paused, resumed or replaced.
    static func salvage(
        _ record: ObjectRecord
    ) throws(Problem) -> (job: Job, faults: [FieldError]) {
        if let found = JobDocument.salvage(record.body) { return found }
        // Nothing could be salvaged, so let `decode` throw the reason.
        return (try decode(record), [])
    }

    /// The job in `present` with a new spec, keeping whatever can be salvaged if it is unreadable.
    static func job(
        _ present: ObjectRecord,
        replacedBy spec: JobSpec,
        at moment: Instant
    ) -> Job {
        if let old = JobDocument.salvage(present.body)?.job {
            return old.edited(with: spec, at: moment)
        }
        // The previous schedule is unknown, so treat nothing as due until now.
        let past = Era(schedule: nil, timeZone: "UTC", isPaused: false, until: moment)
        var job = Job(spec: spec, eras: [past])
        job.applySet = ObjectDocument.applySet(of: present.body)
        return job
    }

    /// The job's schedules over time, using the calendars in this member's replica.
    func timeline(of record: ObjectRecord, _ job: Job) async throws(Problem) -> JobTimeline {
        let calendars = try await calendarCache.all(of: job, in: record.key.tenant)
        return JobTimeline(record: record, job: job, calendars: calendars, zones: zones)
    }

    /// Parses a user's calendar spec, which is at `pointer` in the request.
    static func calendarSpec(_ value: Value, at pointer: String) throws(Problem) -> CalendarSpec {
        do { return try CalendarDocument.decodeSpec(value) } catch {
            throw Problem(error, pointer: pointer)
        }
    }

    static func decodeCalendar(_ record: ObjectRecord) throws(Problem) -> CalendarBody {
        do {
            return try CalendarDocument.decodeBody(record.body)
        } catch {
            throw unreadable(record, error)
        }
    }

    private static func unreadable(_ record: ObjectRecord, _ errors: FieldErrors) -> Problem {
        let noun = record.key.kind.rawValue
        return Problems.edits.objectUnreadable(record.key.name, rotaVersion, "\(errors)", noun)
    }

    /// Parses a user's job spec, and checks that its calendars exist and leave it times to run.
    ///
    /// `value` is the mapping under `spec`, and `pointer` is its location in the request. Values
    /// that were hidden from a reader are restored from `present`, the job that the spec is for.
    func spec(
        _ value: Value,
        replacing present: ObjectRecord? = nil,
        tenant: String,
        at pointer: String = "#/spec"
    ) async throws(Problem) -> JobSpec {
        var cache = NamedCalendars()
        return try await spec(value, replacing: present, tenant: tenant, cache: &cache, at: pointer)
    }

    /// Parses and checks one of the many job specs of a request, which share `cache`.
    func spec(
        _ value: Value,
        replacing present: ObjectRecord?,
        tenant: String,
        cache: inout NamedCalendars,
        at pointer: String
    ) async throws(Problem) -> JobSpec {
        var spec: JobSpec
        do {
            spec = try JobDocument.decodeSpec(
                PingUUID.restored(in: value, from: present),
                zones: zones
            )
        } catch {
            throw Problem(error, pointer: pointer)
        }
        chooseAnchor(of: &spec, replacing: present)
        guard let use = spec.rules.calendar else { return spec }
        let found = try await cache.calendars(use, tenant: tenant, from: self)
        // List all names only if a calendar is missing, as a request may have thousands of jobs.
        var known: [String] = []
        if use.names.contains(where: { found[$0] == nil }) {
            known = await names(of: .calendar, tenant: tenant) + cache.given.keys.sorted()
        }
        let errors = CalendarCheck.errors(of: spec, calendars: found, known: known, zones: zones)
        guard errors.isEmpty else { throw Problem(FieldErrors(errors), pointer: pointer) }
        return spec
    }

    /// Chooses the anchor, the time that intervals count from, unless a member is too old for it.
    package func chooseAnchor(of spec: inout JobSpec, replacing present: ObjectRecord?) {
        guard spec.canBeAnchored else { return }
        let former = present?.jobSpec
        if fleet.lacking(.cycles).isEmpty || former?.hasCycleOrAnchor == true {
            spec.chooseAnchor(replacing: former)
        } else if spec.rules.bounds.anchor == .epoch {
            spec.rules.bounds.anchor = nil
        }
    }

    /// The calendars that `use` names, by name, as the store has them; those missing are left out.
    package func calendars(
        _ use: CalendarUse,
        tenant: String
    ) async throws(Problem) -> [String: DayCalendar] {
        var cache = NamedCalendars()
        return try await cache.calendars(use, tenant: tenant, from: self)
    }

    /// The error "There is no job etl-order", with the closest existing name.
    private func notFoundError(called key: ObjectKey) async -> Problem {
        let near = key.name.nearest(among: await names(of: key.kind, tenant: key.tenant))
        let noun = key.kind.rawValue
        return Problems.general.noSuchObject(noun, key.name, key.tenant, near)
    }

    /// The first names of a kind, used to suggest the intended one.
    private func names(of kind: ObjectKind, tenant: String) async -> [String] {
        let records = await ifAvailable {
            try await replica.records(
                kind: kind,
                tenant: tenant,
                after: nil,
                limit: 1_000
            )
        }
        return (records ?? []).map(\.key.name)
    }
}

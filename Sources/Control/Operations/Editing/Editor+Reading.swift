// What there is now, as the store has it, before somebody changes it.

package import CronEval
internal import Gossip
internal import JobList
internal import LockLease
internal import Manifests
package import Vocabulary

extension Editor {
    /// The object as the store has it, deleted ones left out.
    package func current(_ key: ObjectKey) async throws(Problem) -> ObjectRecord? {
        try await recordOrTombstone(key).flatMap { $0.isDeleted ? nil : $0 }
    }

    func recordOrTombstone(_ key: ObjectKey) async throws(Problem) -> ObjectRecord? {
        do throws(StoreError) {
            return try await store.object(key)
        } catch {
            throw Problem(error)
        }
    }

    /// The object called `key`, whether it can be read or not.
    package func record(_ key: ObjectKey) async throws(Problem) -> ObjectRecord {
        guard let record = try await current(key) else { throw await nothing(called: key) }
        return record
    }

    /// The job called `name`, with what it says.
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

    /// The job as far as it can be read, for whoever pauses, resumes or replaces it.
    static func salvage(
        _ record: ObjectRecord
    ) throws(Problem) -> (job: Job, faults: [DocumentFault]) {
        if let found = JobDocument.salvage(record.body) { return found }
        // Nothing of it could be kept: this says why.
        return (try decode(record), [])
    }

    /// The job of `present` under another spec; where it cannot be read, what can be is kept.
    static func job(
        _ present: ObjectRecord,
        replacedBy spec: JobSpec,
        at moment: Instant
    ) -> Job {
        if let old = JobDocument.salvage(present.body)?.job {
            return old.edited(with: spec, at: moment)
        }
        // Nobody can tell what was due until now, so that nothing was.
        let past = Era(schedule: nil, timeZone: "UTC", isPaused: false, until: moment)
        var job = Job(spec: spec, eras: [past])
        job.applySet = ObjectDocument.applySet(of: present.body)
        return job
    }

    /// The calendar called `name`, with what it says.
    func calendar(
        _ name: String,
        tenant: String
    ) async throws(Problem) -> (record: ObjectRecord, body: CalendarBody) {
        let record = try await record(ObjectKey(tenant: tenant, kind: .calendar, name: name))
        return (record, try Self.decodeCalendar(record))
    }

    static func decodeCalendar(_ record: ObjectRecord) throws(Problem) -> CalendarBody {
        do {
            return try CalendarDocument.decodeBody(record.body)
        } catch {
            throw unreadable(record, error)
        }
    }

    private static func unreadable(_ record: ObjectRecord, _ faults: DocumentFaults) -> Problem {
        let noun = record.key.kind.rawValue
        return Refusals.edits.objectUnreadable(record.key.name, rotaVersion, "\(faults)", noun)
    }

    /// What people wrote, as a typed spec whose calendars are there and leave it something to do.
    ///
    /// `value` is the mapping under `spec`, which `pointer` places in the request. What was hidden
    /// from a reader is taken from `present`, the job that the spec is for.
    func spec(
        _ value: Value,
        replacing present: ObjectRecord? = nil,
        tenant: String,
        at pointer: String = "#/spec"
    ) async throws(Problem) -> JobSpec {
        var cache = NamedCalendars()
        return try await spec(value, replacing: present, tenant: tenant, cache: &cache, at: pointer)
    }

    /// The same for one of the many jobs of a request, which share `cache`.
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
        // Only what is missing needs the names of all, and one request may have thousands of jobs.
        var known: [String] = []
        if use.names.contains(where: { found[$0] == nil }) {
            known = await names(of: .calendar, tenant: tenant) + cache.given.keys.sorted()
        }
        let faults = CalendarCheck.faults(of: spec, calendars: found, known: known, zones: zones)
        guard faults.isEmpty else { throw Problem(DocumentFaults(faults), pointer: pointer) }
        return spec
    }

    /// While a member could not read an anchor, no job gets one, and the schedule's notes say so.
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

    /// "There is no job etl-order", with the nearest name that there is.
    private func nothing(called key: ObjectKey) async -> Problem {
        let near = key.name.nearest(among: await names(of: key.kind, tenant: key.tenant))
        let noun = key.kind.rawValue
        return Refusals.general.noSuchObject(noun, key.name, key.tenant, near)
    }

    /// The first names of a kind, to find the one that was meant.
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

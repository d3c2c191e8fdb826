// Reads the current state of objects from the store, ahead of an edit.

package import CronEval
internal import Gossip
internal import LockLease
internal import Manifests
package import Vocabulary

/// A job's record, and its decoded body.
package typealias StoredJob = (record: ObjectRecord, job: Job)

extension Editor {
    /// Reads the object from the store; `nil` if it is missing or deleted.
    package func current(_ key: ObjectKey) async throws -> ObjectRecord? {
        try await recordOrTombstone(key).flatMap { $0.isDeleted ? nil : $0 }
    }

    func recordOrTombstone(_ key: ObjectKey) async throws -> ObjectRecord? {
        try await store.object(key)
    }

    /// Reads the record at `key` from the store, without decoding it.
    ///
    /// If it is missing or deleted, throws an error that suggests a similar name.
    package func record(_ key: ObjectKey) async throws -> ObjectRecord {
        if let record = try await current(key) { return record }
        let near = key.name.nearest(among: await names(of: key.kind, tenant: key.tenant))
        throw Problems.general.noSuchObject(key.kind.rawValue, key.name, key.tenant, near)
    }

    package func job(_ name: String, tenant: String) async throws -> StoredJob {
        let record = try await record(ObjectKey(tenant: tenant, kind: .job, name: name))
        return (record, try Self.decode(record))
    }

    package static func decode(_ record: ObjectRecord) throws -> Job {
        do { return try JobDocument.decodeBody(record.body) } catch {
            throw unreadable(record, error)
        }
    }

    /// Decodes as much of a job as possible, so that it can be paused, resumed or replaced.
    static func salvage(_ record: ObjectRecord) throws -> (job: Job, errors: [FieldError]) {
        if let (job, errors) = JobDocument.salvage(record.body) { return (job, errors) }
        // Nothing could be salvaged, so let `decode` throw the reason.
        return (try decode(record), [])
    }

    /// A job with `spec`, which keeps whatever else is readable of the `present` job, if any.
    static func job(_ present: ObjectRecord?, replacedBy spec: JobSpec, at moment: Instant) -> Job {
        guard let present else { return Job(spec: spec) }
        if let old = present.salvagedJob { return old.edited(with: spec, at: moment) }
        // The previous schedule is unknown, so treat nothing as due until now.
        let past = Era(schedule: nil, timeZone: "UTC", isPaused: false, until: moment)
        var job = Job(spec: spec, eras: [past])
        job.applySet = ObjectDocument.applySet(of: present.body)
        return job
    }

    /// The job's schedules over time, using the calendars in this member's replica.
    func timeline(of record: ObjectRecord, _ job: Job) async throws -> JobTimeline {
        let calendars = try await calendarCache.all(of: job, in: record.key.tenant)
        return JobTimeline(record: record, job: job, calendars: calendars, zones: zones)
    }

    /// Parses a user's calendar spec, which is at `pointer` in the request.
    static func calendarSpec(_ value: Value, at pointer: String) throws -> CalendarSpec {
        do { return try CalendarDocument.decodeSpec(value) } catch {
            throw Problem(error, pointer: pointer)
        }
    }

    static func decodeCalendar(_ record: ObjectRecord) throws -> CalendarBody {
        do { return try CalendarDocument.decodeBody(record.body) } catch {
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
    ) async throws -> JobSpec {
        var reader = JobSpecReader(self, tenant: tenant)
        return try await reader.read(value, replacing: present, at: pointer)
    }

    /// Sets the anchor of `spec`, the time from which its schedule's intervals are counted.
    ///
    /// While some member's release cannot read anchors, only jobs that already use them get one.
    package func chooseAnchor(of spec: inout JobSpec, replacing present: ObjectRecord?) {
        guard spec.canBeAnchored else { return }
        let former = present?.jobSpec
        if fleet.lacking(.cycles).isEmpty || former?.hasCycleOrAnchor == true {
            spec.chooseAnchor(replacing: former)
        } else if spec.rules.bounds.anchor == .epoch {
            spec.rules.bounds.anchor = nil  // Without an anchor, intervals count from 1970 too.
        }
    }

    /// The calendars that `use` names, by name, as the store has them; those missing are left out.
    package func calendars(
        _ use: CalendarUse,
        tenant: String
    ) async throws -> [String: DayCalendar] {
        var reader = JobSpecReader(self, tenant: tenant)
        return try await reader.calendars(use)
    }

    /// The objects that the caller of the present request sees; errors suggest no others.
    @TaskLocal package static var suggestable = AppFilter.all

    /// The first names of a kind, used to suggest the intended one.
    func names(of kind: ObjectKind, tenant: String) async -> [String] {
        let filter = Self.suggestable
        let records = await ifAvailable {
            try await replica.page(of: kind, in: tenant, within: filter, after: nil, limit: 1_000)
        }
        return (records ?? []).map(\.key.name)
    }
}

extension ObjectRecord {
    /// The decoded job; `nil` if any part of it is unreadable.
    package var validJob: Job? { ifValid { try JobDocument.decodeBody(body) } }
    /// The readable part of the job; `nil` if the record is not a job.
    var salvagedJob: Job? { key.kind == .job ? JobDocument.salvage(body)?.job : nil }
    var jobSpec: JobSpec? { salvagedJob?.spec }
    var validCalendar: CalendarBody? { ifValid { try CalendarDocument.decodeBody(body) } }
}

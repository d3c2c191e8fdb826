package import CronEval
internal import Documents
internal import Fields
package import Vocabulary

/// Decodes and encodes jobs, both as users write them and as the job list stores them.
package enum JobDocument {
    /// Decodes and validates a user's spec.
    ///
    /// Unknown fields are errors, as is a schedule that is invalid or never due. A `CRON_TZ=`
    /// prefix of the schedule becomes `timeZone`. `value` is the mapping under `spec`, and
    /// `pointer` its location in the document.
    ///
    /// - Throws: All errors at once.
    package static func decodeSpec(
        _ value: Value,
        zones: ZoneCatalog,
        at pointer: String = "#/spec"
    ) throws(FieldErrors) -> JobSpec {
        try DecodingContext.result(zones: zones, at: pointer) { JobSpec.format.read(value, $0) }
    }

    /// Encodes `spec`, omitting the fields that have their default values.
    ///
    /// ``decodeSpec(_:zones:at:)`` reads it back to the same spec.
    package static func encodeSpec(_ spec: JobSpec) -> Value {
        spec.encoded
    }

    /// Returns a `stored` spec that keeps its scheduled times when saved again, even as a new job.
    ///
    /// If the spec has a start time but does not say from when its interval is counted (its
    /// anchor), the Unix epoch is written in as the anchor.
    package static func keepingTimes(of stored: Value) -> Value {
        guard stored[ScheduleRules.name(of: \.bounds.first)] != nil,
            JobSpec(lenient: stored).lacksAnchor
        else { return stored }
        let epoch = ScheduleBounds.Anchor.epoch.rawValue
        return stored.with([ScheduleRules.name(of: \.bounds.anchor): .string(epoch)])
    }

    /// The canonical bytes of a job, as ``ObjectRecord/body`` holds them: equal jobs, equal bytes.
    package static func encodeBody(_ job: Job) -> [UInt8] {
        JSON.bytes(job.encoded)
    }

    /// Decodes the output of ``encodeBody(_:)``.
    ///
    /// A field unknown to this release is an error, because a node runs a job only if it supports
    /// all of it. The schedule was validated when it was committed, and is not parsed here.
    ///
    /// - Throws: All errors at once; invalid JSON is one error at `#`.
    package static func decodeBody(_ bytes: [UInt8]) throws(FieldErrors) -> Job {
        try Job(stored: bytes)
    }

    /// Decodes as much of a stored job as possible; invalid fields are omitted and reported.
    ///
    /// Use it to handle a job that ``decodeBody(_:)`` rejects, but never to run that job.
    ///
    /// - Returns: `nil` if not even the task can be decoded.
    package static func salvage(_ bytes: [UInt8]) -> (job: Job, faults: [FieldError])? {
        guard let value = ifValid({ try Value(stored: bytes) }) else { return nil }
        let context = DecodingContext()
        let job = Job.format.read(value, DocumentLocation("#", in: context))
        return job.map { ($0, context.errors) }
    }

    /// Returns `bytes` with the pauses and past schedules (eras) of `job`; other fields stay, even
    /// unreadable ones.
    package static func encodeBody(_ job: Job, over bytes: [UInt8]) -> [UInt8] {
        let fresh = job.encoded
        guard var members = ifValid({ try Value(stored: bytes) })?.object else {
            return JSON.bytes(fresh)
        }
        for name in [\Job.pause, \Job.plannedPauses, \Job.eras].map(Job.name) {
            members[name] = fresh[name]
        }
        return JSON.bytes(.object(members))
    }

    /// Returns a stored job without the pause and era fields that release 0.3.0 cannot read.
    package static func removingNewerFields(from job: Value) -> Value {
        guard var members = job.object else { return job }
        let (present, planned) = (Job.name(of: \.pause), Job.name(of: \.plannedPauses))
        let (parts, eras) = (Pause.name(of: \.storedParts), Job.name(of: \.eras))
        members[present] = members[present]?.removingMember(parts)
        if let pauses = members[planned]?.array {
            members[planned] = .array(pauses.map { $0.removingMember(parts) })
        }
        if let stored = members[eras]?.array?.filter({ $0.object != nil }) {
            members[eras] = .array(stored.map { $0.removingMember(Era.name(of: \.keepsDelay)) })
        }
        return .object(members)
    }
}

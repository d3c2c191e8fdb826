// The one place that turns documents into jobs and back.

package import CronEval
internal import Documents
package import Vocabulary

/// Reads and writes jobs as documents: what people write, and what the list stores.
package enum JobDocument {
    /// Every field that a spec can have.
    package static let specFields = SpecReader.fieldNames

    /// Reads and checks a spec that somebody wrote.
    ///
    /// Unknown fields are faults; so is a schedule that cannot be read or is never due. A
    /// `CRON_TZ=` prefix of the schedule becomes `timeZone`. `value` is the mapping under `spec`;
    /// `pointer` says where it stands in the document.
    ///
    /// - Throws: All faults at once.
    package static func decodeSpec(
        _ value: Value,
        zones: ZoneCatalog,
        at pointer: String = "#/spec"
    ) throws(DocumentFaults) -> JobSpec {
        let faults = FaultList()
        let spec = SpecReader.read(value, at: pointer, zones: zones, faults: faults)
        try faults.throwIfAny()
        return try checked(spec)
    }

    /// Reads the rules of a schedule, such as `jitter` and `dst`, from a mapping.
    ///
    /// Of the mapping's other fields nothing is said; `pointer` says where it stands.
    ///
    /// - Throws: All faults at once.
    package static func decodeRules(
        _ value: Value,
        at pointer: String = "#"
    ) throws(DocumentFaults) -> ScheduleRules {
        let faults = FaultList()
        let others = (value.object ?? [:]).keys.filter {
            !ScheduleRulesForm.fieldNames.contains($0)
        }
        let fields = MappingReader(
            value,
            at: pointer,
            known: ScheduleRulesForm.fieldNames,
            tolerated: Array(others),
            faults: faults
        )
        let rules = fields.map(ScheduleRulesForm.read)
        try faults.throwIfAny()
        return try checked(rules)
    }

    /// Reads the pause that a manifest asks for, from `instant` on: `reason` and `until`, or
    /// neither.
    ///
    /// - Returns: `nil` if it has ended by then.
    /// - Throws: All faults at once.
    package static func decodePause(
        _ value: Value,
        from instant: Instant,
        at pointer: String = "#/pause"
    ) throws(DocumentFaults) -> Pause? {
        let faults = FaultList()
        let known = ["reason", "until"]
        let fields = MappingReader(value, at: pointer, known: known, faults: faults)
        let reason = fields?.text("reason", limit: Limits.reasonBytes) ?? ""
        let until = fields?.instant("until")
        try faults.throwIfAny()
        if let until, until <= instant { return nil }
        return Pause(reason: reason, since: instant, until: until)
    }

    /// The spec as one would write it: nothing that is the default anyway.
    ///
    /// ``decodeSpec(_:zones:at:)`` reads it back to the same spec.
    package static func encodeSpec(_ spec: JobSpec) -> Value {
        SpecWriter.value(of: spec)
    }

    /// The canonical bytes of a job, as ``ObjectRecord/body`` holds them: equal jobs, equal bytes.
    package static func encodeBody(_ job: Job) -> [UInt8] {
        var fields = ["spec": encodeSpec(job.spec)]
        if let pause = job.pause { fields["pause"] = SpecWriter.value(of: pause) }
        if !job.links.isEmpty { fields["links"] = FlowForm.value(of: job.links) }
        if !job.eras.isEmpty { fields["eras"] = .array(job.eras.map(SpecWriter.value(of:))) }
        return JSON.bytes(.object(fields))
    }

    /// Reads what ``encodeBody(_:)`` wrote.
    ///
    /// A field that this release does not know is a fault as well: a node runs a job only if it
    /// understands all of it. The schedule was checked when it was committed and is not read here.
    ///
    /// - Throws: All faults at once; bytes that are no JSON are one fault at `#`.
    package static func decodeBody(_ bytes: [UInt8]) throws(DocumentFaults) -> Job {
        let (job, faults) = try readBody(bytes)
        guard faults.isEmpty else { throw DocumentFaults(faults) }
        return try checked(job)
    }

    /// What can be read of a stored job, and what cannot: what is wrong counts as left out.
    ///
    /// For those who have to deal with a job that ``decodeBody(_:)`` refuses, and never to run it.
    ///
    /// - Returns: `nil` if it does not even say what it runs.
    package static func salvage(_ bytes: [UInt8]) -> (job: Job, faults: [DocumentFault])? {
        guard let (job, faults) = try? readBody(bytes), let job else { return nil }
        return (job, faults)
    }

    /// `bytes` with the pause and the past of `job`; all else stays, read or not.
    package static func encodeBody(_ job: Job, over bytes: [UInt8]) -> [UInt8] {
        let limit = Limits.storedBodyBytes
        let fresh = encodeBody(job)
        guard var fields = (try? JSON.parse(bytes, limit: limit))?.object,
            let changed = try? JSON.parse(fresh, limit: limit)
        else { return fresh }
        for name in ["pause", "eras"] { fields[name] = changed[name] }
        return JSON.bytes(.object(fields))
    }

    private static func readBody(
        _ bytes: [UInt8]
    ) throws(DocumentFaults) -> (job: Job?, faults: [DocumentFault]) {
        let value: Value
        do throws(DocumentError) {
            value = try JSON.parse(bytes, limit: Limits.storedBodyBytes)
        } catch {
            throw DocumentFaults([DocumentFault(pointer: "#", detail: error.description)])
        }
        let faults = FaultList()
        let known = ["spec", "pause", "eras", "links"]
        let fields = MappingReader(value, at: "#", known: known, faults: faults)
        return (fields.flatMap { SpecReader.job($0) }, faults.faults)
    }

    /// A reader that found nothing wrong has read something.
    private static func checked<Result>(_ result: Result?) throws(DocumentFaults) -> Result {
        guard let result else {
            throw DocumentFaults([DocumentFault(pointer: "#", detail: "this is no job")])
        }
        return result
    }
}

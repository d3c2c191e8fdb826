internal import Manifests
package import Vocabulary

/// The defaults and the jobs that a tenant has before an import.
package struct ImportTarget {
    /// The tenant's defaults that affect a job's behavior; an import always sets its own time zone.
    package let defaults: [String: Value]
    private var jobs: [String: (spec: Value, pause: Pause?)] = [:]
    private var namesByExecutorID: [Int: String] = [:]

    package init(defaults: [String: Value]) {
        self.defaults = defaults.filter { !["owner", "keep", SpecPath.timeZone].contains($0.key) }
    }

    /// Records a job that already exists in the tenant.
    package mutating func add(_ name: String, spec: Value, pause: Pause?) {
        jobs[name] = (spec, pause)
        if let id = spec["executor"]?.count("id") { namesByExecutorID[id] = name }
    }

    /// Adds conflicts with existing jobs, and inherited defaults, to the report of `job`.
    ///
    /// A job that an earlier import made keeps the fields that its scheduler cannot express.
    /// `overwrites` allows replacing a job that was not created by an import of this `kind`.
    package func checkConflicts(_ job: inout ImportedJob, of kind: ImportKind, overwrites: Bool) {
        guard job.refusal == nil else { return }
        let present = jobs[job.name]
        let isFromEarlierImport = present?.spec.texts("labels").contains(kind.label) == true
        if isFromEarlierImport || present?.pause != nil {
            job.isExistingPaused = present?.pause != nil
        }
        if present != nil, !isFromEarlierImport, !overwrites {
            job.fields["name"] = .refused(
                "another job has this name; add --prefix, or --yes to overwrite"
            )
        }
        if let id = job.spec["executor"]?.count("id"), let other = namesByExecutorID[id],
            other != job.name
        {
            job.fields["id"] = .refused(
                "job/\(other) already has this XXL-JOB id; use another tenant"
            )
        }
        // Report each inherited default; an existing job that lacks the field does not acquire it.
        for name in Set(defaults.keys).subtracting(job.dropped)
        where job.spec[name] == nil && (present == nil || present?.spec[name] != nil) {
            job.fields["tenant." + name] = .changed(
                .defaults,
                "it inherits the tenant's default \(name)"
            )
        }
        if let present, isFromEarlierImport {
            job.spec = kind.ownedFields.merge(job.spec, into: present.spec)
        }
    }

    /// Refuses a job that must stay paused for review if its current pause would expire by itself.
    package func checkPause(of job: inout ImportedJob) {
        guard job.refusal == nil, !job.unaccepted.isEmpty, jobs[job.name]?.pause?.until != nil
        else {
            return
        }
        job.fields["pause"] = .refused(
            """
            the import changes the job's behavior, so it must stay paused for review, but its \
            current pause expires; pause it indefinitely, or pass --accept
            """
        )
    }
}

// Finding the jobs that `after` links, without holding their tasks.

internal import Manifests
internal import Vocabulary

/// The parts of a stored job that a graph needs.
struct LinkedJob {
    let version: Version
    /// The job without its large fields, which do not affect its place in the graph.
    let member: JobGraph.Member
    let scheduleParameterBytes: Int

    fileprivate init(_ record: ObjectRecord, _ job: Job) {
        var spec = JobSpec(task: .shell(ShellTask(command: "")), schedule: job.spec.schedule)
        if case .approval = job.spec.task { spec.task = job.spec.task }
        spec.flow = job.spec.flow
        spec.flow.parameters = [:]
        spec.flow.scheduleParameters = []
        var outline = Job(spec: spec)
        outline.links = job.links
        outline.pause = job.pause.map { Pause(reason: "", since: $0.since, until: $0.until) }
        outline.plannedPauses = job.plannedPauses.map {
            Pause(reason: "", since: $0.since, until: $0.until)
        }
        version = record.version
        scheduleParameterBytes = job.spec.scheduleParameterBytes
        member = (record.uid, outline)
    }
}

extension Editor {
    /// The stored jobs called `names`, and all jobs connected to them by `after`, by name.
    ///
    /// `known` has the records already read, with `nil` for a missing job. `count` is called with
    /// each further record before the next is read, and may end the search by throwing.
    ///
    /// - Complexity: One read of the store for each job.
    func linkedJobs(
        to names: [String],
        in tenant: String,
        knowing known: [String: ObjectRecord?] = [:],
        count: (ObjectRecord) throws(Problem) -> Void = { _ in }
    ) async throws(Problem) -> [String: LinkedJob] {
        var found: [String: LinkedJob] = [:]
        var seen = Set(names)
        var rest = Array(seen)
        while let name = rest.popLast() {
            let key = ObjectKey(tenant: tenant, kind: .job, name: name)
            var record = known[name] ?? nil
            if !known.keys.contains(name) {
                record = try await current(key)
                if let record { try count(record) }
            }
            guard let record, let job = JobDocument.salvage(record.body)?.job else { continue }
            found[name] = LinkedJob(record, job)
            rest += [job.links.after.keys, job.links.followers.keys].joined().filter {
                seen.insert($0).inserted
            }
        }
        return found
    }
}

/// Limits the total size of the connected jobs that an edit has to read.
struct GraphBudget {
    /// A job costs a read of the store, however short it is.
    private var budget = ByteBudget(Limits.graphBytes, minimumPart: 1_024)

    mutating func add(_ bytes: Int) throws(Problem) {
        guard budget.spend(bytes) else {
            throw Problems.edits.graphTooLarge(SizeText.format(budget.limit))
        }
    }
}

extension JobSpec {
    /// The most bytes of parameters that one of its schedules hands to its chain.
    var scheduleParameterBytes: Int { flow.scheduleParameters.map(\.byteCount).max() ?? 0 }
}

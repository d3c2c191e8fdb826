// Finds the jobs that dependencies (`after`) connect, without keeping their tasks in memory.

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
        let bare = { (pause: Pause) in Pause(reason: "", since: pause.since, until: pause.until) }
        outline.pause = job.pause.map(bare)
        outline.plannedPauses = job.plannedPauses.map(bare)
        version = record.version
        scheduleParameterBytes = job.spec.scheduleParameterBytes
        member = (record.uid, outline)
    }
}

extension Editor {
    /// The stored jobs called `names`, and all jobs connected to them by `after`, by name.
    ///
    /// `known` has the records already read, with `nil` for a missing job. `count` is called with
    /// each further body before the next is read, and may end the search by throwing.
    ///
    /// - Complexity: One read of the store for each job.
    func linkedJobs(
        to names: [String],
        in tenant: String,
        knowing known: [String: ObjectRecord?] = [:],
        count: ([UInt8]) throws -> Void = { _ in }
    ) async throws -> [String: LinkedJob] {
        var found: [String: LinkedJob] = [:]
        var seen = Set(names)
        var rest = Array(seen)
        while let name = rest.popLast() {
            var record = known[name] ?? nil  // This is `nil` if the job is unread or missing.
            if !known.keys.contains(name) {
                record = try await current(ObjectKey(tenant: tenant, kind: .job, name: name))
                if let record { try count(record.body) }
            }
            guard let record, let job = record.salvagedJob else { continue }
            found[name] = LinkedJob(record, job)
            let neighbours = [job.links.after.keys, job.links.followers.keys].joined()
            rest += neighbours.filter { seen.insert($0).inserted }
        }
        return found
    }
}

extension JobSpec {
    /// The most bytes of parameters that one of its schedules hands to its chain.
    var scheduleParameterBytes: Int { flow.scheduleParameters.map(\.byteCount).max() ?? 0 }
}

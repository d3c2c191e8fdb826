package import Vocabulary

/// The fields of a job that a master holds in memory to filter and sort, strings in lower case.
///
/// It is a class because a filter visits all jobs, and copying each would touch all its strings.
package final class JobSummary: Sendable {
    package let key: ObjectKey
    package let uid: UID
    package let updated: Instant
    /// The job's next due time as of when this summary was made.
    package let next: Instant?
    /// Whether the job starts by itself: by its schedule, or after other jobs.
    package let isScheduled: Bool
    package let pause: Pause?
    let plannedPauses: [Pause]
    package let owner: String
    package let description: String
    package let labels: [String]
    package let pool: String?
    package let priority: Int
    package let calendars: [String]
    /// The nodes that the job's selector names.
    package let nodes: [NodeName]
    /// The owner in its original case, which policies compare against.
    package let writtenOwner: String
    package let writtenLabels: [String]
    /// The channel that the job's task sends a message to.
    package let channel: String?

    /// Summarizes `record`; `job` is `nil` if the record cannot be decoded.
    package init(_ record: ObjectRecord, _ job: Job?, next: Instant?) {
        (key, uid, updated) = (record.key, record.uid, record.updatedAt)
        self.next = next
        isScheduled = job.map { $0.spec.schedule != nil || !$0.spec.flow.after.isEmpty } ?? false
        pause = job?.pause
        plannedPauses = job?.plannedPauses ?? []
        owner = job?.spec.owner.lowercased() ?? ""
        description = job?.spec.description.lowercased() ?? ""
        writtenOwner = job?.spec.owner ?? ""
        writtenLabels = job?.spec.labels ?? []
        let lowered = writtenLabels.map { $0.lowercased() }
        // Share the array's storage in the usual case that the two are equal.
        labels = lowered == writtenLabels ? writtenLabels : lowered
        channel = if case .message(let task)? = job?.spec.task { task.channel } else { nil }
        calendars = job?.spec.rules.calendar?.names ?? []
        pool = job?.spec.flow.pool
        priority = job?.spec.flow.priority ?? 0
        nodes = job?.spec.selector.nodes ?? []
    }

    var candidate: JobSelector.Candidate { .init(key.name, labels: labels, owner: owner) }

    func isPaused(at now: Instant) -> Bool {
        Pause.inForce(pause, planned: plannedPauses, at: now) != nil
    }
}

// What filters and orders look at of a job.

package import Vocabulary

/// The little of a job that a master holds in memory; texts are in lower case.
///
/// It is a class because a filter goes through all jobs, and a copy would touch every text of each.
package final class JobSummary: Sendable {
    package let key: ObjectKey
    package let uid: UID
    package let updated: Instant
    package let next: Instant?
    package let pause: Pause?
    let plannedPauses: [Pause]
    package let owner: String
    package let description: String
    package let labels: [String]
    package let pool: String?
    package let priority: Int
    package let calendars: [String]
    /// The nodes that it is bound to.
    package let nodes: [NodeName]
    /// With their capitals, as policies compare them.
    package let writtenOwner: String
    package let writtenLabels: [String]
    /// Where its task sends a message.
    package let channel: String?

    /// `job`: `nil` for one that cannot be read.
    package init(_ record: ObjectRecord, _ job: Job?, next: Instant?) {
        (key, uid, updated) = (record.key, record.uid, record.updatedAt)
        self.next = next
        pause = job?.pause
        plannedPauses = job?.plannedPauses ?? []
        owner = job?.spec.owner.lowercased() ?? ""
        description = job?.spec.description.lowercased() ?? ""
        writtenOwner = job?.spec.owner ?? ""
        writtenLabels = job?.spec.labels ?? []
        let lowered = writtenLabels.map { $0.lowercased() }
        // Mostly both are one array in memory.
        labels = lowered == writtenLabels ? writtenLabels : lowered
        channel = if case .message(let task)? = job?.spec.task { task.channel } else { nil }
        calendars = job?.spec.rules.calendar?.names ?? []
        pool = job?.spec.flow.pool
        priority = job?.spec.flow.priority ?? 0
        nodes = job?.spec.selector.nodes ?? []
    }

    func isPaused(at now: Instant) -> Bool {
        Pause.inForce(pause, planned: plannedPauses, at: now) != nil
    }
}

// What filters and orders look at of a job.

package import Vocabulary

/// The little of a job that a master holds in memory; texts are in lower case.
package struct JobSummary: Sendable {
    package let key: ObjectKey
    package let uid: UID
    package let updated: Instant
    package let next: Instant?
    private let pausedUntil: Instant?
    private let plannedPauses: [Pause]
    package let owner: String
    package let description: String
    package let labels: [String]
    package let pool: String?
    package let calendars: [String]
    /// The nodes that it is bound to.
    package let nodes: [NodeName]

    /// `job`: `nil` for one that cannot be read.
    package init(_ record: ObjectRecord, _ job: Job?, next: Instant?) {
        (key, uid, updated) = (record.key, record.uid, record.updatedAt)
        self.next = next
        pausedUntil = job?.pause?.end
        plannedPauses = job?.plannedPauses ?? []
        owner = job?.spec.owner.lowercased() ?? ""
        description = job?.spec.description.lowercased() ?? ""
        labels = job?.spec.labels.map { $0.lowercased() } ?? []
        calendars = job?.spec.rules.calendar?.names ?? []
        pool = job?.spec.flow.pool
        nodes = job?.spec.selector.nodes ?? []
    }

    func isPaused(at now: Instant) -> Bool {
        now <= pausedUntil ?? .startOfTime
            || Pause.inForce(nil, planned: plannedPauses, at: now) != nil
    }
}

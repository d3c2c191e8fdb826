// What filters and orders look at of a job.

internal import Vocabulary

/// The little of a job that a master holds in memory; texts are in lower case.
struct JobSummary: Sendable {
    let key: ObjectKey
    let uid: UID
    let updated: Instant
    let next: Instant?
    /// When its pause ends.
    let pausedUntil: Instant?
    let owner: String
    let description: String
    let labels: [String]
    let pool: String?
    let hasParts: Bool
    let calendars: [String]
    /// The nodes that it is bound to.
    let nodes: [NodeName]

    /// `job`: `nil` for one that cannot be read.
    init(_ record: ObjectRecord, _ job: Job?, next: Instant?) {
        (key, uid, updated) = (record.key, record.uid, record.updatedAt)
        self.next = next
        pausedUntil = job?.pause.map { $0.until ?? .endOfTime }
        owner = job?.spec.owner.lowercased() ?? ""
        description = job?.spec.description.lowercased() ?? ""
        labels = job?.spec.labels.map { $0.lowercased() } ?? []
        calendars = job?.spec.rules.calendar?.names ?? []
        pool = job?.spec.flow.pool
        hasParts = job?.spec.flow.shards != nil
        nodes = job?.spec.selector.nodes ?? []
    }
}

internal import Vocabulary

/// Due items that may not take a free slot, because their job or tenant has its share.
///
/// They wait apart from the others, so that retrying them costs nothing while their share is used.
struct ShareWaits: Sendable {
    /// The share that is used up.
    struct Share: Equatable, Sendable {
        let tenant: String
        /// The job; `nil` if the whole tenant's share is used up.
        let job: String?
        let isOfWorkers: Bool

        init(of holder: Occupancy.Holder, _ room: FairShare.Room, inWorkers: Bool) {
            (tenant, isOfWorkers) = (holder.tenant, inWorkers)
            job = room.isTenantFull ? nil : holder.name
        }
    }

    /// There are few queues, since each belongs to a job or a tenant that holds slots.
    var queues: [(share: Share, items: BinaryHeap<ReadyItem>)] = []

    var count: Int { queues.reduce(0) { $0 + $1.items.count } }

    mutating func hold(_ item: ReadyItem, for share: Share) {
        let index = queues.firstIndex { $0.share == share } ?? queues.count
        if index == queues.count { queues.append((share, BinaryHeap())) }
        queues[index].items.insert(item)
    }

    mutating func removeAll() -> [ReadyItem] { exchange(&queues, with: []).flatMap(\.items.all) }
}

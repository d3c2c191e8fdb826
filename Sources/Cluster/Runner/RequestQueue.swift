// In which order a runner carries out what its node has said.

/// Keeps a node's requests in order while long ones are decoded, and lets trust and kills pass.
struct RequestQueue {
    /// A request, with what can be done for it away from the loop.
    struct Item: Sendable {
        /// `nil`: the line is no word of this version.
        let request: RunnerRequest?
        let byteCount: Int
        /// What the journal is to say of an order.
        private(set) var intent: RunJournal.Intent?

        init(line: [UInt8]) {
            request = RunnerRequest(line: line)
            byteCount = line.count
            if case .start(let order) = request { intent = RunJournal.Intent(order, saidBy: line) }
        }
    }

    /// The most bytes of a line that is decoded on the loop.
    static let shortLine = 16 << 10

    /// For each long line that is being decoded, the short ones that came before the next.
    private var followers: ArraySlice<[Item]> = []

    /// Keeps a place for a long line; ``decoded(_:)`` fills the places in order.
    mutating func keepPlace() {
        followers.append([])
    }

    /// Takes a short line, and answers what is to be carried out now.
    mutating func add(_ item: Item) -> [Item] {
        guard let last = followers.indices.last, item.request?.isUrgent != true else {
            return [item]
        }
        followers[last].append(item)
        return []
    }

    /// Takes the oldest long line, and answers what is to be carried out now.
    mutating func decoded(_ item: Item) -> [Item] {
        [item] + (followers.popFirst() ?? [])
    }
}

extension RunnerRequest {
    /// Whether it may pass an order: the manager remembers both for runs that are yet to come.
    fileprivate var isUrgent: Bool {
        switch self {
        case .rely, .kill: true
        case .hello, .hold, .start, .recorded, .callback, .deliver, .settled, .work, .giveBack,
            .handOver, .successor, .prune, .stop:
            false
        }
    }
}

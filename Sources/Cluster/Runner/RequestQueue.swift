/// Keeps a node's requests to its runner in order while large ones are decoded on another thread.
///
/// Each request arrives as one line of JSON. Session renewals (`trust`) and kills skip the queue.
struct RequestQueue {
    /// A decoded request, with the preparation that can be done off the event loop.
    struct Item: Sendable {
        /// The request; `nil` if the line is not valid in this protocol version.
        let request: RunnerRequest?
        let byteCount: Int
        /// The journal entry of an order that was sent outside a batch, and so may be large.
        private(set) var intent: RunJournal.Intent?

        init(line: [UInt8]) {
            request = RunnerRequest(line: line)
            byteCount = line.count
            if case .start(let order) = request { intent = .init(order, from: line) }
        }
    }

    /// The size of the longest line that is decoded on the event loop.
    static let shortLine = 16 << 10

    /// For each long line that is being decoded, the short ones that wait behind it.
    private var waitingBehindLongLines: ArraySlice<[Item]> = []

    /// Reserves a slot for a long line; ``decoded(_:)`` fills the slots in order.
    mutating func reserveSlot() {
        waitingBehindLongLines.append([])
    }

    /// Adds a short line, and returns the requests to execute now.
    mutating func add(_ item: Item) -> [Item] {
        guard let last = waitingBehindLongLines.indices.last, item.request?.isUrgent != true else {
            return [item]
        }
        waitingBehindLongLines[last].append(item)
        return []
    }

    /// Completes the oldest long line, and returns the requests to execute now.
    mutating func decoded(_ item: Item) -> [Item] {
        [item] + (waitingBehindLongLines.popFirst() ?? [])
    }
}

extension RunnerRequest {
    /// Whether the request may overtake a start; it still applies to a run that starts later.
    fileprivate var isUrgent: Bool {
        switch self {
        case .trust, .kill: true
        case .hello, .hold, .start, .recorded, .callback, .deliver, .settled, .outbox, .work,
            .ping, .giveBack, .handOver, .successor, .prune, .stop, .startBatch, .recordedBatch:
            false
        }
    }
}

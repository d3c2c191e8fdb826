// Decides which claims or ends of different jobs' timers share a transaction.

internal import LockLease
internal import Vocabulary

/// The orders that wait for a lane while it is busy, and the results of those executed for them.
///
/// An order never waits for company: a batch is whatever has arrived during the last transaction.
struct TimerOrderQueue {
    typealias Ticket = Int

    struct Entry {
        let ticket: Ticket
        let order: TimerOrder
    }

    private static let orderLimit = 32
    /// The number of timers at which a batch is full, because its fixed costs no longer matter.
    private static let timerLimit = 250

    private var waiting: [Entry] = []
    private var results: [Ticket: Result<TimerOutcome, StoreError>] = [:]
    private var lastTicket = 0

    mutating func add(_ order: TimerOrder) -> Ticket {
        lastTicket += 1
        waiting.append(Entry(ticket: lastTicket, order: order))
        return lastTicket
    }

    /// Removes the order with `ticket` and those that can join it; none if it was taken before.
    ///
    /// The orders of a batch are all ends, or all claims of one session, and each is of another
    /// job. They keep the order of their arrival, by which jobs take turns in a pool. `canShare`
    /// says whether two jobs may be in one transaction.
    mutating func takeBatch(with ticket: Ticket, canShare: (UID, UID) -> Bool) -> [Entry] {
        guard let index = waiting.firstIndex(where: { $0.ticket == ticket }) else { return [] }
        var batch = [waiting.remove(at: index)]
        let first = batch[0].order
        var timers = first.timerCount
        for entry in exchange(&waiting, with: []) {
            let order = entry.order
            if batch.count < Self.orderLimit, timers < Self.timerLimit,
                order.claim?.session == first.claim?.session,
                canShare(order.job, first.job),
                !batch.contains(where: { $0.order.job == order.job })
            {
                batch.append(entry)
                timers += order.timerCount
            } else {
                waiting.append(entry)
            }
        }
        return batch
    }

    /// Keeps the result of each order of `batch` until its caller takes it.
    mutating func settle(_ batch: [Entry], as outcomes: [Result<TimerOutcome, StoreError>]) {
        for (entry, outcome) in zip(batch, outcomes) { results[entry.ticket] = outcome }
    }

    /// Removes and returns the result for `ticket`; `nil` if its order has yet to be executed.
    mutating func takeResult(of ticket: Ticket) -> Result<TimerOutcome, StoreError>? {
        results.removeValue(forKey: ticket)
    }
}

extension TimerOrder {
    /// Whether the order is a claim or reports ends, and so adds and removes no timer.
    var canShareTransaction: Bool {
        switch action {
        case .claim, .finish: true
        case .change, .kill, .purge, .restore: false
        }
    }

    /// The most timers that a claim or a report of ends changes.
    var timerCount: Int {
        if case .finish(let ends) = action { ends.count } else { claim?.limit ?? 0 }
    }
}

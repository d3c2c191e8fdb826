// Counts that are collected in memory, and then added exactly once to a total in the store.

internal import Vocabulary

/// Identifies one writer of counts for the life of its process.
struct CountWriter: Sendable {
    /// The number of writers whose last batch a stored total remembers.
    fileprivate static let limit = 32

    fileprivate let id = Value.integer(.random(in: 0..<1 << 50))
}

/// The counts that have not yet been added to one stored total.
///
/// A write may succeed without being confirmed. The total therefore records the id of each writer's
/// last batch, so that a repeated write is not counted twice.
struct PendingCounts<Counts: Sendable>: Sendable {
    /// Counts that are sent unchanged until the store confirms them.
    struct Batch: Sendable {
        let counts: Counts
        let writer: CountWriter
        private let id = Value.integer(.random(in: 0..<1 << 50))

        /// The fields that mark `stored` as including this batch; `nil` if it does already.
        func marking(_ stored: Value?) -> [String: Value]? {
            let mark = Value.array([writer.id, id])
            let marks = stored?.items("batches") ?? []
            guard !marks.contains(mark) else { return nil }
            let kept = marks.filter { $0.array?.first != writer.id } + [mark]
            return ["batches": .array(Array(kept.suffix(CountWriter.limit)))]
        }
    }

    /// The counts that are in no batch yet.
    var unsent: Counts?
    /// The batch that is being written, until the store confirms it.
    private(set) var sent: Batch?

    var isEmpty: Bool { unsent == nil && sent == nil }

    /// Turns the unsent counts into the batch ``sent``, unless the last one is still unconfirmed.
    mutating func prepareBatch(by writer: CountWriter) {
        if sent == nil { sent = unsent.take().map { Batch(counts: $0, writer: writer) } }
    }

    mutating func markSaved() { sent = nil }
}

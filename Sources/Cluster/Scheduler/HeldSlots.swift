package import Vocabulary

/// Counts each job's runs by the kind of slot that they take, of a node or of its workers.
package struct HeldSlots: Sendable {
    /// What a run takes.
    package enum Kind: Sendable {
        case ofNode
        /// A slot of the node, which also counts toward the part that timers may use.
        case ofTimers
        case ofWorker
    }

    package private(set) var ofNode = Occupancy()
    package private(set) var ofTimers = Occupancy()
    package private(set) var ofWorkers = Occupancy()

    package init() {}

    /// Records that `holder` takes `count` slots, or gives them back if it is negative.
    package mutating func add(_ count: Int, _ kind: Kind, for holder: Occupancy.Holder) {
        guard kind != .ofWorker else { return ofWorkers.add(count, for: holder) }
        ofNode.add(count, for: holder)
        if kind == .ofTimers { ofTimers.add(count, for: holder) }
    }
}

internal import Vocabulary

/// A limited number of places in which approvals, or slow HTTP calls, wait without a slot.
///
/// A run for which its job's share has no room keeps its slot until it has.
struct WaitingPlaces: Sendable {
    private let limit: Int
    private var placed: [RunID: Occupancy.Holder] = [:]
    private var held = Occupancy()
    /// The runs that have no place yet, oldest first.
    private var queued: [(run: RunID, holder: Occupancy.Holder)] = []

    init(limit: Int) { self.limit = limit }

    func has(_ run: RunID) -> Bool { placed[run] != nil }

    mutating func add(_ run: RunID, of holder: Occupancy.Holder) {
        guard limit > 0, !has(run), !queued.contains(where: { $0.run == run }) else { return }
        queued.append((run, holder))
    }

    mutating func remove(_ run: RunID) {
        guard let holder = placed.removeValue(forKey: run) else {
            return queued.removeAll { $0.run == run }
        }
        held.add(-1, for: holder)
    }

    /// Gives places to the queued runs as far as `rule` allows, and returns those runs.
    mutating func place(by rule: FairShare) -> [RunID] {
        var moved: [RunID] = []
        for (run, holder) in exchange(&queued, with: []) {
            guard rule.room(holding: held[holder], free: limit - held.total).count > 0 else {
                queued.append((run, holder))
                continue
            }
            placed[run] = holder
            held.add(1, for: holder)
            moved.append(run)
        }
        return moved
    }
}

// That nothing waits unheard of (I21).

internal import StoreFixtures
internal import LockLease
internal import Vocabulary

/// Follows each trigger until a node has heard that it may be claimed.
struct TriggerWaits {
    fileprivate var followed: Set<TriggerID> = []
    fileprivate var known: Set<TriggerID> = []

    mutating func heard(of triggers: [Trigger]) { known.formUnion(triggers.map(\.id)) }
}

extension World {
    /// A trigger that may be claimed at so many looks in a row, a second apart, has been
    /// overlooked.
    private static let looks = 3

    /// Follows the triggers that the last call to the store has made.
    func followNewTriggers() {
        for trigger in store.model.waiting(where: { !triggerWaits.followed.contains($0.id) }) {
            triggerWaits.followed.insert(trigger.id)
            let wait = max(0, time(of: trigger.notBefore) - now)
            after(wait + 1_000, "unheard") { [unowned self] in look(at: trigger, number: 1) }
        }
    }

    private func look(at trigger: Trigger, number: Int) {
        guard !triggerWaits.known.contains(trigger.id),
            store.model.triggerOutlook(perJob: .max, at: storeClock).due.contains(trigger)
        else { return }
        guard number == Self.looks else {
            return after(1_000, "unheard") { [unowned self] in
                look(at: trigger, number: number + 1)
            }
        }
        let from = now - Int64(Self.looks + 1) * 1_000
        guard evidence.isCalmForAll(from, now),
            let well = nodes.first(where: {
                $0.isUp && !$0.isFrozen && evidence.isCalm($0.index, from, now)
            })
        else { return }
        let text = "no node has heard that \(trigger.key) is due, though \(well.name) was well"
        evidence.report("I21", at: now, trigger.name.name, text)
    }
}

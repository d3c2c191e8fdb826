import Testing

@testable import Scheduler

@Suite struct `The table of uids` {
    /// With the highest hash, a search begins at the last entry and continues at the first.
    @Test(arguments: [UInt64.min, .max])
    func `finds jobs with equal hashes, also after others of them were removed`(hash: UInt64) {
        var table = UIDTable()
        let slots: Range<JobSlot> = 0..<40
        // The closures return the hash of a stored slot, which is the same for all.
        for slot in slots {
            if table.isFull(for: hash) { table.grow(for: hash) { _ in hash } }
            table.insert(slot, hash)
        }
        for slot in slots where slot.isMultiple(of: 3) { table.remove(slot, hash) { _ in hash } }
        let found = slots.filter { wanted in
            if case .slot(wanted) = table.find(hash, where: { $0 == wanted }) {
                true
            } else {
                false
            }
        }
        #expect(found == slots.filter { !$0.isMultiple(of: 3) })
    }
}

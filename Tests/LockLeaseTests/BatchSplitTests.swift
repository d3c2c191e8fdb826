// How a batch is divided when the store refuses it.

import LockLease
import Testing

@Suite struct `A refused batch` {
    /// Eight items are halved until each bad one is alone; `calls` counts the parts that are sent.
    ///
    /// That is the whole batch and two halves for each failed part of several items. One bad item
    /// causes 3 splits, one in each half causes 5, and eight cause 7.
    @Test(arguments: [
        (StoreError.refused("locked"), [5], 7), (.tooLarge("large"), [0, 7], 11),
        (.corrupt("damaged"), Array(0..<8), 15), (.refused("locked"), [], 1),
    ])
    func `fails only its invalid items`(error: StoreError, bad: [Int], calls: Int) async {
        var sent: [[Int]] = []
        let outcomes = await BatchSplit(Array(0..<8)).finish { part throws(StoreError) in
            sent.append(part)
            guard !part.contains(where: bad.contains) else { throw error }
            return part.map { -$0 }
        }
        #expect(outcomes == (0..<8).map { bad.contains($0) ? .failure(error) : .success(-$0) })
        #expect(sent.count == calls)
    }

    @Test(arguments: [StoreError.unavailable("away"), .unknown("cut"), .sessionLost])
    func `is not resent if no item caused the error`(error: StoreError) {
        var split = BatchSplit<Int, Int>([1, 2])
        split.record(.failure(error))
        #expect(split.next == nil && split.outcomes == [.failure(error), .failure(error)])
    }
}

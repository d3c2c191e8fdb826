// The ids of xcron's tasks that are timers.

import Testing

@testable import Compat

@Suite struct `The id of an xcron task` {
    /// The earliest and the latest time of ten digits, and two adjacent seconds between them.
    @Test(arguments: [1_000_000_000, 1_799_884_799, 1_799_884_800, 9_999_999_999] as [Int64])
    func `names a job that ends after the task is due, and within four weeks`(due: Int64) throws {
        for chance in [0, UInt64.max] {
            let id = XcronID(due: due, url: "http://app/hook", attempt: 0, random: chance)
            #expect(id.text.wholeMatch(of: /[1-9][0-9]{17}/) != nil)
            let end = try #require(XcronID.end(ofJob: id.job))
            #expect((1...28 * 86_400).contains(end - due))
        }
    }

    @Test(arguments: ["xcron/621137109988761760", "xcron/once-daily", "other/once-17440001"])
    func `is not parsed from the name of an unrelated job`(name: String) {
        #expect(XcronID.end(ofJob: name) == nil)
    }
}

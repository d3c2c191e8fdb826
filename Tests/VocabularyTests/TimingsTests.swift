import Testing
import Vocabulary

@Suite struct `The timings of a member` {
    @Test func `change only where an entry names them`() {
        var expected = Timings()
        #expect(Timings(overriding: "") == expected)
        expected.missingWorker = .seconds(5)
        expected.alertRefresh = .milliseconds(200)
        #expect(Timings(overriding: "missing-worker=5s,alert-refresh=200ms") == expected)
    }

    @Test(arguments: ["missing-worker", "missing-worker=5", "missing=5s", "missing-node=1s=2s"])
    func `are refused as a whole if one entry is wrong`(entry: String) {
        #expect(Timings(overriding: "alert-refresh=1s," + entry) == nil)
    }
}

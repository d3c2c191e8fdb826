import API
import Fields
import Testing
import Vocabulary

@testable import Master

@Suite struct `A worker that several nodes know` {
    /// The older view, `reported`, adds its state and run to the newer one unless it is `silent`.
    @Test(arguments: [("working", "working", 1), ("leaving", "leaving", 1), ("silent", "idle", 0)])
    func `has the runs of the node that gets its reports`(state: String, shown: String, runs: Int) {
        var polled = WorkerView()
        (polled.state, polled.runs) = (OpenEnum(.idle), [])
        polled.lastSeen = Instant(unixSeconds: 2)
        var reported = WorkerView()
        (reported.state, reported.runs) = (OpenEnum(text: state), [RunID("r")])
        reported.lastSeen = Instant(unixSeconds: 1)
        let merged = WorkerRoutes.merged([polled, reported])
        #expect(merged?.state.text == shown)
        #expect(merged?.runs?.count == runs)
    }
}

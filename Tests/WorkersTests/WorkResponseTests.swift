import Testing
import Vocabulary
import Workers

@Suite struct `A response for the runs of several nodes` {
    @Test(arguments: [false, true])
    func `gives each run the lease of its own node`(isReversed: Bool) {
        let parts: [Value] = [
            ["lease_ms": 5_400, "runs": ["well": ["go": true], "over": ["go": false]]],
            ["lease_ms": 90, "runs": ["cut-off": ["go": true]]],
            ["lease_ms": 0, "runs": ["refused": ["go": false]]],
        ]
        var answer = WorkResponse()
        for part in isReversed ? parts.reversed() : parts { answer.merge(part) }
        // The overall lease is the shortest of a run that goes on, and only longer ones are listed.
        // The beat is a third of the overall lease, but at least 50 ms.
        let runs: Value = [
            "well": ["go": true, "lease_ms": 5_400], "cut-off": ["go": true],
            "over": ["go": false], "refused": ["go": false],
        ]
        #expect(answer.value == ["beat_ms": 50, "lease_ms": 90, "runs": runs])
    }
}

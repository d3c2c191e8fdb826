// Answers that have to name what they are about.

import RotaCLI
import TestSupport
import Testing
import Vocabulary

@Suite struct `A response about several items` {
    @Test func `says that a start waits for a run only if one is in progress`() async throws {
        try await ChainCLI.with { chain in
            let cli = chain.cli
            await cli.done("job set extract overlap=queue")
            for _ in 1...2 { await cli.done("job run extract") }
            let starts = await cli.done("run list --state waiting -o json").document
            let noNode: Value = "for an eligible node: no nodes are known"
            #expect(starts.column("waits") == [noNode, noNode])
            _ = try await chain.runs.claimDue()
            let rest = await cli.done("run list --state waiting -o json").document
            #expect(rest.column("waits") == ["for the current run to end"])
        }
    }

    @Test func `names each timer that has started before its cancel`() async throws {
        try await TimerCLI.with { timers in
            for key in ["k1", "k2"] { await timers.cli.done("timer set order \(key) --in 0s") }
            try await timers.runDue(as: .succeeded)
            let errors = await timers.cli.rota("timer cancel order k1 k2").errors
            #expect(errors.contains("k1") && errors.contains("k2"), "\(errors)")
        }
    }
}

// How the progress and results of tasks reach the log store.

import LockLease
import LogSink
import Runner
import TestSupport
import Testing
import Vocabulary

@testable import RunnerFixtures

@Suite(.tags(.integration), .serialized)
struct RunFactsTests {
    @Test func `a task's progress and results are recorded while it runs and at its end`()
        async throws
    {
        let fixture = try RunFixture()
        let order = RunOrder.shell(
            "echo ::progress 40 dumping; echo ::set rows=1; sleep 60"
        )
        await fixture.manager.start(order)
        let run = order.grant.run
        try await requireEventually {
            let facts = try? await fixture.sink.facts(of: run)
            return facts?.progress == .init(percent: 40, text: "dumping")
                && facts?.results == ["rows": "1"]
        }
        await fixture.manager.kill(order.kill(grace: .zero))
        _ = try await fixture.report(of: order)
        // The two pipes are read in any order, so both progress lines go to the same one.
        let quick = RunOrder.shell("echo ::progress 7; echo ::progress 100; echo ::set a=b >&2")
        _ = try await fixture.run(quick)
        _ = try await fixture.log(of: quick)  // This waits until the log is complete.
        let facts = try await fixture.sink.facts(of: quick.grant.run)
        #expect(facts.progress?.percent == 100)
        #expect(facts.results == ["a": "b"])
    }

    @Test func `frequent progress is recorded periodically, and the last value is kept`()
        async throws
    {
        let sink = FlakySink()
        let fixture = try RunFixture(sink: sink)
        let order = RunOrder.shell(
            "i=0; while [ $i -lt 60 ]; do echo ::set n=$i; sleep 0.02; i=$((i + 1)); done"
        )
        let start = ContinuousClock.now
        let report = try await fixture.run(order)
        #expect(report.state == .succeeded)
        _ = try await fixture.log(of: order)  // This waits until the log is complete.
        #expect(try await sink.facts(of: order.grant.run).results == ["n": "59"])
        let notes = sink.noteTries
        // One every 200 ms, besides the first and the last.
        let most = Int(start.duration(to: .now) / .milliseconds(200)) + 2
        #expect(notes >= 2 && notes <= most, "\(notes) notes")
    }

    @Test func `a dropped result is named in the log, and no earlier value is passed on`()
        async throws
    {
        let fixture = try RunFixture()
        // The second value of `a` is padded to 2,000 bytes, which is too long for a result.
        let order = RunOrder.shell("echo ::set a=1; printf '::set a=%2000d\\n' 2; echo ::set b=3")
        let report = try await fixture.run(order)
        #expect(report.results == ["b": "3"] && report.dropped == ["a": .length])
        #expect("\(try await fixture.log(of: order))".contains("the result a "))
    }
}

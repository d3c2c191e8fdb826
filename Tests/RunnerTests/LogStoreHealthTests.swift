// When a runner reports its log store to the node.

import LogSink
import Platform
import TestSupport
import Testing
import Vocabulary

@testable import Runner
@testable import RunnerFixtures

@Suite(.tags(.integration)) struct `A log store` {
    /// An `error` of `nil` is a call that hangs; `.closed` concerns one log, and not the store.
    @Test(
        arguments: [
            (LogError.unavailable("down"), true), (.full("no room"), true),
            (.misconfigured("wrong password"), true), (.closed(RunID("run")), false), (nil, true),
        ] as [(LogError?, Bool)]
    )
    func `that fails or hangs is reported before a log is abandoned`(
        error: LogError?,
        isFault: Bool
    ) throws {
        let fixture = try RunFixture(sink: FlakySink())
        try FileStore.makeFolder(RunnerFile.folder(in: fixture.folder))
        let log = DaemonLog(name: "test", minimumLevel: .error)
        var health = LogStoreHealth(dataFolder: fixture.folder, log: log)
        var isReported: Bool { FileStore.exists(RunnerFile.logFailure.path(in: fixture.folder)) }
        let start = SystemClock.monotonic
        var now = start
        var append = health.begin(.storeCall("append"), at: now)
        // The report must come at least 15 s before a log is abandoned, but not in the first 20 s.
        while start.duration(to: now) < RunLog.retryTimeout - .seconds(15) {
            now = now.advanced(by: RunLog.longestPause)
            if let error {
                health.end(append, error: error, at: now)
                append = health.begin(.storeCall("append"), at: now)
            }
            // Calls of another kind succeed meanwhile.
            let open = health.begin(.storeCall("open"), at: now)
            health.end(open, error: nil, at: now)
            health.updateFile(at: now)
            if start.duration(to: now) < .seconds(20) { #expect(!isReported) }
        }
        #expect(isReported == isFault)
        // One successful append withdraws the report.
        health.end(append, error: nil, at: now)
        health.updateFile(at: now)
        #expect(!isReported)
    }
}

import LogSink
import Platform
import TestSupport
import Testing
import Vocabulary

@testable import PeerNode

@Suite struct `A read that fails on a node` {
    @Test(arguments: ["", "{", "{}"])
    func `is an error for a session file that exists`(text: String) throws {
        let folder = try TestFolder()
        defer { withExtendedLifetime(folder) {} }
        let file = SessionFile(dataFolder: folder.path(""))
        #expect(try file.former(at: "store") == nil)
        try FileStore.rewrite(folder.path("session"), with: Array(text.utf8))
        #expect(throws: (any Error).self) { try file.former(at: "store") }
    }

    @Test func `keeps the state of one Pod and updates the others`() async {
        let runs = [RunID("a"), RunID("b")]
        var pods = StuckPods()
        await pods.update(runs) { _ in [PodTask.stuckResult: "old"] }
        await pods.update(runs) { run in
            if run == runs[0] { throw LogError.unavailable("damaged") }
            return [PodTask.stuckResult: "new"]
        }
        #expect(pods.machines == ["a": "old", "b": "new"] && pods.failure != nil)
        // A missing log is no failure: the Pod is simply not listed.
        await pods.update(runs) { throw LogError.noSuchLog($0) }
        #expect(pods.machines.isEmpty && pods.failure == nil)
    }
}

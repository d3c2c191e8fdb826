import Foundation
import Testing

/// The cooperative pool has a thread for each core: a test that holds one starves its neighbours.
@Suite struct `Tests that wait` {
    let files: [SourceFile]

    init() throws {
        files = try SourceTree.files().filter { $0.isTest && $0.target != "TidyTests" }
    }

    @Test func `for a child leave that to TestChild`() {
        let blocking = [
            "waitUntilExit", "readDataToEndOfFile", "readToEnd", "availableData", "popen(",
        ]
        #expect(places(of: blocking, in: files) == [], "use TestChild.run")
    }

    @Test func `for a child hold a thread only to start a server that all of them share`() {
        // `TestChild.swift` declares the function; only the two shared servers may call it.
        let found = places(of: ["outputHoldingThread"], in: files).map { $0.prefix { $0 != ":" } }
        #expect(
            found == [
                "Tests/TestSupport/EtcdServer.swift", "Tests/TestSupport/PostgresServer.swift",
                "Tests/TestSupport/TestChild.swift",
            ]
        )
    }

    @Test func `beside a cluster hold no thread at all`() {
        let tests = files.filter { $0.target == "ClusterTests" }
        #expect(!tests.isEmpty)
        let waits = [
            "DispatchSemaphore", "DispatchGroup", "NSCondition", "waitpid", "sched_yield",
            " sleep(",
        ]
        #expect(places(of: waits, in: tests) == [], "await a Gate, or eventually(…)")
    }

    @Test func `for the process of an exit test reap what others have left`() {
        let exiting = files.filter { !places(of: ["processExitsWith"], in: [$0]).isEmpty }
        #expect(!exiting.isEmpty)
        let bare = exiting.filter { places(of: [".reapsLeftovers"], in: [$0]).isEmpty }
        #expect(bare.map(\.path) == [], "give the suite the trait .reapsLeftovers")
    }

    private func places(of words: [String], in files: [SourceFile]) -> [String] {
        files.flatMap { file in
            file.numbered.filter { words.contains(where: $0.line.has) && !$0.line.isComment }
                .map { "\(file.path):\($0.number)" }
        }
    }
}

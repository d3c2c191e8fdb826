import Foundation
import Synchronization
import TestSupport
import Testing

@Suite(.tags(.integration)) struct `A test's child` {
    private func shell(_ script: String) -> [String] {
        ["/bin/sh", "-c", script]
    }

    @Test func `is waited for by more tasks at once than there are threads`() async throws {
        let folder = NSTemporaryDirectory() + "rota-children-" + UUID().uuidString
        try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(atPath: folder) }
        // None ends before all have started, and each starts when the one before is waited for.
        let count = ProcessInfo.processInfo.activeProcessorCount * 2 + 1
        // Each child creates a file, and waits until the files of all children exist.
        let words = shell("touch $$; until [ $(ls | wc -l) = \(count) ]; do sleep 0.05; done")
        let codes = try await withThrowingTaskGroup(of: Int32.self) { group in
            for number in 1...count {
                group.addTask { try await TestChild.run(words, directory: folder).code }
                try await requireEventually {
                    try FileManager.default.contentsOfDirectory(atPath: folder).count == number
                }
            }
            return try await group.reduce(into: [Int32]()) { $0.append($1) }
        }
        #expect(codes == Array(repeating: 0, count: count))
    }

    @Test func `may read and print more than a pipe holds, on both outputs`() async throws {
        let text = String(repeating: "line\n", count: 100_000)
        let output = try await TestChild.run(shell("tee /dev/stderr; exit 3"), input: text)
        #expect(output.code == 3)
        #expect(output.out == text && output.err == text, "\(output.out.count) characters")
    }

    @Test func `has ended although what it started still holds its output`() async throws {
        let output = try await TestChild.run(shell("sleep 300 & echo $!"))
        let left = try #require(output.lines.first.flatMap { Int32($0) })
        // The kill succeeds, so `sleep` was still running when `run` returned.
        #expect(kill(left, SIGKILL) == 0)
    }

    @Test func `is killed when the task that waits for it is cancelled`() async throws {
        let child = try await TestChild.start(["/bin/sleep", "300"])
        let waiting = Task { await child.wait() }
        waiting.cancel()
        #expect(await waiting.value.code == 128 + SIGKILL)
        #expect(!child.isRunning)
    }

    @Test func `that had to succeed says what it printed`() async {
        // The shell computes 42, so that number can only come from the output.
        let failure = await #expect(throws: TestChild.Failure.self) {
            try await TestChild.output(of: shell("echo $((6 * 7)) >&2; exit 4"))
        }
        #expect(failure?.description.hasSuffix("ended with 4: 42\n") == true)
    }

    @Test func `has its cleanup run in reverse order, even if the test throws`() async throws {
        let test = try #require(Test.current)
        let done = Mutex<[Int]>([])
        await #expect(throws: CancellationError.self) {
            try await Cleanup.cleansUp.provideScope(for: test, testCase: nil) {
                for step in 1...2 { try Cleanup.add { done.withLock { $0.append(step) } } }
                throw CancellationError()
            }
        }
        #expect(done.withLock(\.self) == [2, 1])
    }
}

// Keeps what earlier tests left behind from holding up an exit test.

internal import Glibc
internal import Platform
package import Testing

/// The trait `.reapsLeftovers`, which every exit test needs.
///
/// The testing library asks the kernel for *any* child that has ended, and leaves alone one that is
/// not its own. So it sees the same zombie again and again, and never the exit test's process.
package struct Leftovers: SuiteTrait, TestTrait, TestScoping {
    /// How long a zombie is left to its owner: a test that runs beside this one may be about to
    /// ask.
    private static let reapInterval = Duration.seconds(2)

    package var isRecursive: Bool { true }

    package func provideScope(
        for test: Test,
        testCase: Test.Case?,
        performing function: @concurrent @Sendable () async throws -> Void
    ) async throws {
        try await Self.reaping(during: function)
    }

    /// Does `work`, and meanwhile reaps the children from before it that nobody waits for.
    package static func reaping(
        during work: @concurrent @Sendable () async throws -> Void
    ) async throws {
        let earlier = ProcessTable.snapshot().filter { $0.parent == getpid() }
        // Detached, because the test's own task may be cancelled.
        let reaper = Task.detached {
            while !earlier.isEmpty {
                let ended = earlier.filter(isZombie)
                try await Task.sleep(for: reapInterval)
                for child in ended where isZombie(child) {
                    _ = waitpid(child.processID, nil, WNOHANG)
                }
            }
        }
        defer { reaper.cancel() }
        try await work()
    }

    private static func isZombie(_ child: ProcessEntry) -> Bool {
        guard let now = ProcessTable.entry(of: child.processID) else { return false }
        return now.isZombie && now.startTime == child.startTime
    }
}

extension Trait where Self == Leftovers {
    /// Lets the exit tests of a suite end though an earlier test has left a zombie.
    package static var reapsLeftovers: Self { Self() }
}

// What `defer` would do if it could wait.

internal import Synchronization
package import Testing

/// The trait `.cleansUp`: when a test has ended, however it did, the steps that it added are done.
package struct Cleanup: SuiteTrait, TestTrait, TestScoping {
    private final class Steps: Sendable {
        let list = Mutex<[@Sendable () async -> Void]>([])
    }

    private static let current = TaskLocal<Steps?>(wrappedValue: nil)

    /// Has `step` done at the end of the running test, before all steps that were added earlier.
    ///
    /// - Throws: If the test lacks the trait.
    package static func add(_ step: @escaping @Sendable () async -> Void) throws {
        let steps = try #require(current.get(), "give this test's suite the trait .cleansUp")
        steps.list.withLock { $0.append(step) }
    }

    package var isRecursive: Bool { true }

    package func provideScope(
        for test: Test,
        testCase: Test.Case?,
        performing function: @concurrent @Sendable () async throws -> Void
    ) async throws {
        let steps = Steps()
        var failure: (any Error)?
        do {
            try await Self.current.withValue(steps) { try await function() }
        } catch {
            failure = error
        }
        // In a task of its own, because the test's may have been cancelled.
        await Task {
            for step in steps.list.withLock(\.self).reversed() { await step() }
        }.value
        if let failure { throw failure }
    }
}

extension Trait where Self == Cleanup {
    /// Lets a test, or each test of a suite, use ``Cleanup/add(_:)``.
    package static var cleansUp: Self { Self() }
}

// Stops the reads of a request whose caller has disconnected.

internal import Synchronization

/// The read-only request that the current task is serving.
///
/// When it is abandoned, its next read is refused. Cancelling the task instead would interrupt a
/// store call and force a history check. Child tasks are unaffected, because their results may be
/// shared with other requests.
package final class ReadRequest: Sendable {
    private static let current = TaskLocal<ReadRequest?>(wrappedValue: nil)
    private static var taskID: Int? { unsafe withUnsafeCurrentTask { unsafe $0?.hashValue } }

    private let task = ReadRequest.taskID
    private let isAbandoned: @Sendable () -> Bool
    private let mustFinish = Atomic(false)

    private init(isAbandoned: @escaping @Sendable () -> Bool) { self.isAbandoned = isAbandoned }

    private static var own: ReadRequest? { current.get().flatMap { $0.task == taskID ? $0 : nil } }

    /// Runs `work`, whose reads of the store fail once `isAbandoned` holds.
    package static func run<Answer: Sendable, Failure>(
        until isAbandoned: @escaping @Sendable () -> Bool,
        _ work: () async throws(Failure) -> Answer
    ) async throws(Failure) -> Answer {
        let request = ReadRequest(isAbandoned: isAbandoned)
        let result: Result<Answer, Failure> = await current.withValue(request) {
            do throws(Failure) { return .success(try await work()) } catch {
                return .failure(error)
            }
        }
        return try result.get()
    }

    /// Lets the current request run to completion, because it has turned out to write.
    static func recordWrite() { own?.mustFinish.store(true, ordering: .relaxed) }

    /// Throws if the caller is no longer waiting for the current task's response.
    package static func check() throws(StoreError) {
        guard let own, !own.mustFinish.load(ordering: .relaxed), own.isAbandoned() else { return }
        throw .abandoned
    }
}

extension StoreError {
    /// The error that ends an abandoned request, which implies no problem with the store.
    static let abandoned = Self.unavailable("the caller has disconnected")
}

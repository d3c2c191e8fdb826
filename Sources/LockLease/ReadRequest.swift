// Stops the reads of a request whose caller has disconnected.

internal import Synchronization

/// The read-only request that the current task answers.
///
/// Its task is not cancelled, since that would break off a call to the store and put the store in
/// doubt. Instead its next read is refused. Tasks that it starts are not affected, because their
/// results may be shared with other requests.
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

    /// Lets the current request run to its end, because it writes after all.
    static func noteWrite() { own?.mustFinish.store(true, ordering: .relaxed) }

    /// Throws if nobody waits for the current task's answer any more.
    package static func check() throws(StoreError) {
        guard let own, !own.mustFinish.load(ordering: .relaxed), own.isAbandoned() else { return }
        throw .abandoned
    }
}

extension StoreError {
    /// Ends an abandoned request, and says nothing about the store.
    static let abandoned = Self.unavailable("the caller has disconnected")
}

/// Halves a refused batch until each member has its own answer or its own error.
///
/// The caller sends ``next`` and passes the result to ``record(_:)``, until there is no next part.
/// Parts are sent in the members' order. One bad member among n costs about 2 log n calls.
package struct BatchSplit<Member, Answer> {
    package typealias Outcome = Result<Answer, StoreError>

    /// The parts that have yet to be sent, the next one last.
    private var parts: [ArraySlice<Member>]
    /// The outcome of each member that has one, in order.
    package private(set) var outcomes: [Outcome] = []

    package init(_ members: [Member]) { parts = members.isEmpty ? [] : [members[...]] }

    package var next: [Member]? { parts.last.map(Array.init) }

    /// Records the store's answer for each member of ``next``, or its error.
    package mutating func record(_ result: Result<[Answer], StoreError>) {
        guard let part = parts.popLast() else { return }
        switch result {
        case .success(let answers): outcomes += answers.map(Outcome.success)
        case .failure(let error) where error.isCausedByContent && part.count > 1:
            parts += [part.dropFirst(part.count / 2), part.prefix(part.count / 2)]
        case .failure(let error): outcomes += part.map { _ in .failure(error) }
        }
    }

    /// Sends all remaining parts with `send`, and returns the outcome of each member.
    package consuming func finish(
        by send: ([Member]) async throws(StoreError) -> [Answer]
    ) async -> [Outcome] {
        while let part = next {
            do { record(.success(try await send(part))) } catch { record(.failure(error)) }
        }
        return outcomes
    }
}

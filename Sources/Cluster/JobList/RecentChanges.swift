// An in-memory cache of the replica's newest changes, so up-to-date readers avoid the disk.

internal import Platform
internal import Synchronization
internal import Vocabulary

/// The position (revision and digest) of the local job list, and its latest batches of changes.
///
/// Written by the replica after each commit, and read from any thread. It holds only changes that
/// are also on disk, so no reader sees a change that a process crash would lose.
final class RecentChanges: Sendable {
    fileprivate struct State {
        var position: Position
        /// The position before the first of `batches`.
        var start: Position
        var batches: [ChangeBatch] = []
        var sizes: [Int] = []
        var bytes = 0
        var isClosed = false
        /// Whether some batches are logged but not yet applied to the objects.
        var hasPending = false
    }

    /// The cache's limits, in approximate bytes and in batches.
    static let byteLimit = 256 << 10
    static let countLimit = 512
    /// The estimated bytes of a batch besides its records.
    private static let batchOverhead = 256

    private let state: Mutex<State>

    init(at position: Position, hasPending: Bool = false) {
        state = Mutex(State(position: position, start: position, hasPending: hasPending))
    }

    /// Whether the replica's file has batches in its log that its table of objects still lacks.
    var hasPending: Bool { state.withLock { $0.hasPending } }

    func markFlushed() { state.withLock { $0.hasPending = false } }

    var position: Position { state.withLock { $0.position } }

    /// Clears the cache when the replica reaches `position` other than through ``append(_:)``.
    func restart(at position: Position) {
        state.withLock { $0 = State(position: position, start: position) }
    }

    /// Empties and closes the cache, which then reports only the replica's last position.
    func close() {
        state.withLock { state in
            state = State(position: state.position, start: state.position, isClosed: true)
        }
    }

    /// Records newly committed `batches`, which must be consecutive.
    func append(_ batches: [ChangeBatch], hasPending: Bool = false) {
        guard let last = batches.last else { return }
        state.withLock { state in
            for batch in batches {
                let size = Self.batchOverhead + batch.records.estimatedBytes
                state.batches.append(batch)
                state.sizes.append(size)
                state.bytes += size
            }
            state.position = last.position
            state.hasPending = hasPending
            let isOverLimit = state.bytes > Self.byteLimit || state.batches.count > Self.countLimit
            guard isOverLimit else { return }
            // Evict several batches at once, so that not every append shifts the arrays.
            var (count, left) = (0, state.bytes)
            while left > Self.byteLimit * 3 / 4
                || state.batches.count - count > Self.countLimit * 3 / 4
            {
                left -= state.sizes[count]
                count += 1
            }
            state.drop(count)
        }
    }

    /// Drops the batches up to and including `revision`.
    func forget(through revision: Revision) {
        state.withLock { state in
            let count = state.batches.prefix { $0.position.revision <= revision }.count
            if count > 0 { state.drop(count) }
        }
    }

    /// Up to `limit` batches after `revision`, of at most about `bytes`; `nil` on a cache miss.
    func changes(after revision: Revision, limit: Int, bytes: Int) -> [ChangeBatch]? {
        state.withLock { state in
            guard !state.isClosed else { return nil }
            if revision >= state.position.revision { return [] }
            guard let first = state.index(after: revision) else { return nil }
            var (end, sum) = (first, 0)
            while end < state.batches.count, end - first < limit {
                sum += state.sizes[end]
                guard end == first || sum <= bytes else { break }
                end += 1
            }
            return Array(state.batches[first..<end])
        }
    }
}

extension RecentChanges.State {
    fileprivate mutating func drop(_ count: Int) {
        start = batches[count - 1].position
        bytes -= sizes[..<count].reduce(0, +)
        batches.removeFirst(count)
        sizes.removeFirst(count)
    }

    /// Returns the index of the batch after `revision`, or `nil` if that revision is not cached.
    fileprivate func index(after revision: Revision) -> Int? {
        if revision == start.revision { return 0 }
        let index = batches.partitioningIndex { $0.position.revision >= revision }
        guard index < batches.count, batches[index].position.revision == revision else {
            return nil
        }
        return index + 1
    }
}

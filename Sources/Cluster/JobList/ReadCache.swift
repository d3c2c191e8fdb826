// Keeps the results of reads from the replica (the local job list) until it changes.

internal import Synchronization
internal import Vocabulary

/// Identifies the contents of a replica; no version ever recurs.
struct ReplicaVersion: Equatable {
    let position: Position
    /// Also counts the changes that keep the position, such as repairs.
    let changeCount: Int
}

/// A cache for one version of the replica, which is emptied when it reaches about a megabyte.
final class ReadCache<Key: Hashable & Sendable, Content: Sendable>: Sendable {
    private struct State {
        var version: ReplicaVersion?
        var contents: [Key: Content] = [:]
        var bytes = 0
    }

    private let byteLimit = 1 << 20
    private let state = Mutex(State())

    func content(of key: Key, at version: ReplicaVersion) -> Content? {
        state.withLock { $0.version == version ? $0.contents[key] : nil }
    }

    /// Keeps `content`; `version` must have been taken before the content was read.
    func keep(_ content: Content, of key: Key, bytes: Int, at version: ReplicaVersion) {
        let size = bytes + 2 * MemoryLayout<(Key, Content)>.stride
        guard size <= byteLimit else { return }
        state.withLock { state in
            if state.version != version || state.bytes + size > byteLimit {
                state = State(version: version)
            }
            state.contents.updateValue(content, forKey: key)
            state.bytes += size
        }
    }
}

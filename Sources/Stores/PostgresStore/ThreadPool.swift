internal import Synchronization

/// A pool of threads, created on demand so that groups of calls do not block each other.
///
/// A group is a tenant, or a kind of call. Its calls share a few threads, usually one, since they
/// would wait for each other anyway. Groups share a thread only beyond `limit`.
final class ThreadPool<Element: Sendable>: Sendable {
    private struct Entry {
        let thread: Element
        /// The group of each call in progress on this thread.
        var groups: [String] = []
    }

    private let limit: Int
    private let entries = Mutex<[Entry]>([])

    init(limit: Int) { self.limit = limit }

    /// Returns the thread for a call of `group`, and its index to pass to ``leave(_:for:)``.
    ///
    /// The calls of `group` are spread over at most `width` threads.
    func enter(
        for group: String,
        width: Int = 1,
        making make: () -> Element
    ) -> (place: Int, thread: Element) {
        entries.withLock { entries in
            let own = entries.indices.filter { entries[$0].groups.contains(group) }
            let leastBusy = own.min { entries[$0].groups.count < entries[$1].groups.count }
            // A group that has all its threads reuses one; otherwise it takes an idle or new one.
            let reused = own.count < width ? nil : leastBusy
            var threadIndex = reused ?? entries.firstIndex { $0.groups.isEmpty } ?? entries.count
            if threadIndex == limit {
                threadIndex =
                    entries.indices.min { entries[$0].groups.count < entries[$1].groups.count }
                    ?? 0
            }
            if threadIndex == entries.count { entries.append(Entry(thread: make())) }
            entries[threadIndex].groups.append(group)
            return (threadIndex, entries[threadIndex].thread)
        }
    }

    /// Records that a call of `group` has finished on the thread at `threadIndex`.
    func leave(_ threadIndex: Int, for group: String) {
        entries.withLock { entries in
            guard let index = entries[threadIndex].groups.firstIndex(of: group) else { return }
            entries[threadIndex].groups.remove(at: index)
        }
    }
}

// A snapshot of all processes, shared by all queries in one loop iteration.

internal import Glibc

/// The processes at one moment, indexed for queries about process trees.
///
/// `/proc` is read at the first query, so an unused snapshot costs nothing. Use a snapshot for one
/// loop iteration only, since it goes stale.
///
/// - Complexity: The first query reads `/proc`, at about 10 µs per process on the machine. Later
///   ones are dictionary lookups.
package final class ProcessSnapshot {
    private struct Index {
        var byID: [Int32: ProcessEntry] = [:]
        var bySession: [Int32: [ProcessEntry]] = [:]
        var byParent: [Int32: [ProcessEntry]] = [:]

        init(_ entries: [ProcessEntry]) {
            byID.reserveCapacity(entries.count)
            for entry in entries {
                byID[entry.processID] = entry
                bySession[entry.session, default: []].append(entry)
                byParent[entry.parent, default: []].append(entry)
            }
        }
    }

    private let take: () -> [ProcessEntry]
    private let readMark: (ProcessEntry) -> ProcessMark?
    private let reaper: Int32
    private lazy var index = Index(take())
    private let isStray: ((ProcessEntry) -> Bool)?
    private lazy var strays = Dictionary(grouping: candidates, by: readMark)
    /// Whether the process table has been read.
    package private(set) var isTaken = false

    /// Creates a snapshot of this machine that looks for orphans among this process's children.
    package convenience init() {
        self.init(
            reaper: getpid(),
            mark: { ProcessMark(of: $0.processID) },
            entries: { ProcessTable.wholeSnapshot() ?? [] }
        )
    }

    /// Creates a snapshot for use after the runs' reaper has died, when an orphan may have any
    /// parent.
    package static func forLeftovers() -> ProcessSnapshot {
        let own = getpid()
        return ProcessSnapshot(
            reaper: own,
            isStray: { $0.processID != own },
            mark: { ProcessMark(of: $0.processID) },
            entries: { ProcessTable.wholeSnapshot() ?? [] }
        )
    }

    /// Creates a snapshot of an arbitrary process table.
    ///
    /// - Parameters:
    ///   - reaper: The process that takes the snapshot and adopts orphans.
    ///   - isStray: Selects the possible strays, or `nil` for the reaper's children.
    ///   - mark: Reads a mark; called once for each possible stray.
    ///   - entries: Reads the table; called once, at the first query.
    package init(
        reaper: Int32,
        isStray: ((ProcessEntry) -> Bool)? = nil,
        mark: @escaping (ProcessEntry) -> ProcessMark?,
        entries: @escaping () -> [ProcessEntry]
    ) {
        self.reaper = reaper
        self.isStray = isStray
        readMark = mark
        take = entries
    }

    package func entry(_ processID: Int32) -> ProcessEntry? { asked.byID[processID] }

    /// Returns the process only if it started at `startTime`, since its pid may have been reused.
    func entry(_ processID: Int32, startTime: UInt64) -> ProcessEntry? {
        entry(processID).flatMap { $0.startTime == startTime ? $0 : nil }
    }

    func session(_ session: Int32) -> [ProcessEntry] { asked.bySession[session] ?? [] }

    package func children(of parent: Int32) -> [ProcessEntry] { asked.byParent[parent] ?? [] }

    /// Returns `entries` and all their descendants.
    func withOffspring(of entries: [ProcessEntry]) -> [ProcessEntry] {
        var found: [Int32: ProcessEntry] = [:]
        var unasked: [ProcessEntry] = []
        func take(_ entries: [ProcessEntry]) {
            for entry in entries where found.updateValue(entry, forKey: entry.processID) == nil {
                unasked.append(entry)
            }
        }
        take(entries)
        while let next = unasked.popLast() {
            // A child that seems older than its parent belongs to an earlier process with that pid.
            take(children(of: next.processID).filter { $0.startTime >= next.startTime })
        }
        return found.values.sorted { $0.processID < $1.processID }
    }

    /// Whether the snapshot includes the reaper itself; if not, it cannot prove that any process
    /// exited.
    package var isWhole: Bool { entry(reaper) != nil }

    /// The reaper's children that have `mark`, which are leaders or orphans.
    package func strays(marked mark: ProcessMark) -> [ProcessEntry] { strays[mark] ?? [] }

    /// The strays that have `mark`, and all their descendants.
    package func marked(_ mark: ProcessMark) -> [ProcessEntry] {
        withOffspring(of: strays(marked: mark))
    }

    /// The reaper's children that have ended, `leaders` left out.
    package func endedStrays(sparing leaders: Set<Int32>) -> [ProcessEntry] {
        children(of: reaper).filter { $0.isZombie && !leaders.contains($0.processID) }
    }

    private var candidates: [ProcessEntry] {
        isStray.map { asked.byID.values.filter($0) } ?? children(of: reaper)
    }

    private var asked: Index {
        isTaken = true
        return index
    }
}

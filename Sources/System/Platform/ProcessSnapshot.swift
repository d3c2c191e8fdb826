internal import Glibc

/// The processes at one moment, indexed for queries about process trees.
///
/// `/proc` is read at the first query, so an unused snapshot costs nothing. Use a snapshot for one
/// loop iteration only, since it goes stale. The reaper is the process that adopts orphans, a
/// leader is a task's main process, and a stray is a process that may be a task's orphan.
///
/// - Complexity: The first query reads `/proc`, at about 10 µs per process on the machine. Later
///   ones are dictionary lookups.
package final class ProcessSnapshot {
    private let readEntries: () -> [ProcessEntry]
    private let readMarker: (ProcessEntry) -> ProcessMarker?
    private let reaper: Int32
    private lazy var entries: [ProcessEntry] = {
        isTaken = true
        return readEntries()
    }()
    private lazy var byID = Dictionary(entries.map { ($0.processID, $0) }) { $1 }
    private lazy var bySession = Dictionary(grouping: entries, by: \.session)
    private lazy var byParent = Dictionary(grouping: entries, by: \.parent)
    private let isStray: ((ProcessEntry) -> Bool)?
    private lazy var strays = Dictionary(grouping: candidates, by: readMarker)
    /// Whether the process table has been read.
    package private(set) var isTaken = false

    /// Creates a snapshot of this machine that looks for orphans among this process's children.
    package convenience init() { self.init(isStray: nil) }

    private convenience init(isStray: ((ProcessEntry) -> Bool)?) {
        self.init(
            reaper: getpid(),
            isStray: isStray,
            marker: { ProcessMarker(of: $0.processID) },
            entries: { ProcessTable.completeSnapshot() ?? [] }
        )
    }

    /// Creates a snapshot for use after the runs' reaper has died; an orphan may have any parent.
    package static func forLeftovers() -> ProcessSnapshot {
        let own = getpid()
        return ProcessSnapshot(isStray: { $0.processID != own })
    }

    /// Creates a snapshot of an arbitrary process table.
    ///
    /// - Parameters:
    ///   - reaper: The process that takes the snapshot and adopts orphans.
    ///   - isStray: Selects the possible strays, or `nil` for the reaper's children.
    ///   - marker: Reads a mark; called once for each possible stray.
    ///   - entries: Reads the table; called once, at the first query.
    package init(
        reaper: Int32,
        isStray: ((ProcessEntry) -> Bool)? = nil,
        marker: @escaping (ProcessEntry) -> ProcessMarker?,
        entries: @escaping () -> [ProcessEntry]
    ) {
        self.reaper = reaper
        self.isStray = isStray
        readMarker = marker
        readEntries = entries
    }

    package func entry(_ processID: Int32) -> ProcessEntry? { byID[processID] }

    /// Returns the process only if it started at `startTime`, since its pid may have been reused.
    func entry(_ processID: Int32, startTime: UInt64) -> ProcessEntry? {
        entry(processID).flatMap { $0.startTime == startTime ? $0 : nil }
    }

    func session(_ session: Int32) -> [ProcessEntry] { bySession[session] ?? [] }

    package func children(of parent: Int32) -> [ProcessEntry] { byParent[parent] ?? [] }

    func withDescendants(of entries: [ProcessEntry]) -> [ProcessEntry] {
        var found: [Int32: ProcessEntry] = [:]
        var unvisited: [ProcessEntry] = []
        func visit(_ entries: [ProcessEntry]) {
            for entry in entries where found.updateValue(entry, forKey: entry.processID) == nil {
                unvisited.append(entry)
            }
        }
        visit(entries)
        while let next = unvisited.popLast() {
            // A child that seems older than its parent belongs to an earlier process with that pid.
            visit(children(of: next.processID).filter { $0.startTime >= next.startTime })
        }
        return found.values.sorted { $0.processID < $1.processID }
    }

    /// Whether the snapshot includes the reaper; if not, it cannot prove that any process exited.
    package var isComplete: Bool { entry(reaper) != nil }

    /// The possible orphans that have `marker`, which may include the task's main process.
    ///
    /// Only the reaper's children are searched, unless the snapshot was created to search more.
    package func strays(marked marker: ProcessMarker) -> [ProcessEntry] { strays[marker] ?? [] }

    /// The strays that have `marker`, and all their descendants.
    package func marked(_ marker: ProcessMarker) -> [ProcessEntry] {
        withDescendants(of: strays(marked: marker))
    }

    /// The reaper's children that have ended, `leaders` left out.
    package func endedStrays(sparing leaders: Set<Int32>) -> [ProcessEntry] {
        children(of: reaper).filter { $0.isZombie && !leaders.contains($0.processID) }
    }

    private var candidates: [ProcessEntry] {
        isStray.map { byID.values.filter($0) } ?? children(of: reaper)
    }
}

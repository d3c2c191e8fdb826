// Which processes belong to a run, decided from synthetic process tables.

import Platform
import Testing

@Suite struct ProcessTreeTests {
    /// The process that adopts orphans; 100 leads the run in question, and 200 another one.
    static let reaper: Int32 = 10
    let mark = ProcessMarker("01RUN")
    let otherMark = ProcessMarker("01OTHER")

    /// A process of this table: its start time is its number unless told otherwise.
    func entry(
        _ processID: Int32,
        in session: Int32,
        of parent: Int32,
        startTime: UInt64? = nil,
        isZombie: Bool = false
    ) -> ProcessEntry {
        ProcessEntry(
            processID: processID,
            parent: parent,
            group: session,
            session: session,
            isZombie: isZombie,
            startTime: startTime ?? UInt64(processID)
        )
    }

    func makeSnapshot(
        _ entries: [ProcessEntry],
        marks: [Int32: ProcessMarker] = [:]
    ) -> ProcessSnapshot {
        ProcessSnapshot(reaper: Self.reaper, marker: { marks[$0.processID] }, entries: { entries })
    }

    func members(_ tree: inout ProcessTree, _ snapshot: ProcessSnapshot) -> [Int32] {
        tree.members(in: snapshot).map(\.processID)
    }

    @Test func `the session belongs to the run, including orphaned processes`() {
        var tree = ProcessTree(session: 100)
        let snapshot = makeSnapshot([
            entry(100, in: 100, of: 10), entry(101, in: 100, of: 100), entry(102, in: 100, of: 1),
            entry(103, in: 100, of: 100, isZombie: true), entry(200, in: 200, of: 10),
            entry(201, in: 200, of: 200), entry(10, in: 10, of: 1),
        ])
        // The zombie 103 counts among all processes, but not among the members.
        #expect(members(&tree, snapshot) == [100, 101, 102])
        #expect(tree.allProcesses(in: snapshot).map(\.processID) == [100, 101, 102, 103])
    }

    @Test func `a process that left the session belongs to the run while a parent does`() {
        var tree = ProcessTree(session: 100)
        let snapshot = makeSnapshot([
            entry(100, in: 100, of: 10), entry(110, in: 110, of: 100),
            entry(111, in: 111, of: 110), entry(112, in: 110, of: 111),
        ])
        #expect(members(&tree, snapshot) == [100, 110, 111, 112])
    }

    @Test func `an orphan belongs to the run whose mark it carries, with its descendants`() {
        var tree = ProcessTree(session: 100, marker: mark)
        let snapshot = makeSnapshot(
            [
                entry(100, in: 100, of: 10, isZombie: true), entry(110, in: 110, of: 10),
                entry(111, in: 111, of: 110), entry(120, in: 120, of: 10),
                entry(121, in: 121, of: 120), entry(130, in: 130, of: 10),
            ],
            marks: [100: mark, 110: mark, 120: otherMark]
        )
        // 110 has the run's mark and 111 is its child. 100 has exited, 120 and its child belong to
        // another run, and 130 has no mark.
        #expect(members(&tree, snapshot) == [110, 111])
    }

    @Test func `a mark counts only where orphans are reparented`() {
        var tree = ProcessTree(session: 100, marker: mark)
        let snapshot = makeSnapshot(
            [entry(100, in: 100, of: 10), entry(150, in: 150, of: 1)],
            marks: [100: mark, 150: mark]
        )
        #expect(members(&tree, snapshot) == [100])
    }

    @Test func `a process that was seen once is tracked without mark, parent or session`() {
        var tree = ProcessTree(session: 100, marker: mark)
        let before = makeSnapshot([entry(100, in: 100, of: 10), entry(110, in: 110, of: 100)])
        #expect(members(&tree, before) == [100, 110])
        let after = makeSnapshot([
            entry(100, in: 100, of: 10, isZombie: true), entry(110, in: 110, of: 10),
            entry(112, in: 112, of: 110),
        ])
        #expect(members(&tree, after) == [110, 112])
    }

    @Test func `a reused process id is a different process`() {
        var tree = ProcessTree(session: 100, marker: mark)
        let before = makeSnapshot([entry(100, in: 100, of: 10), entry(110, in: 110, of: 100)])
        #expect(members(&tree, before) == [100, 110])
        let again = makeSnapshot([
            entry(100, in: 100, of: 10), entry(110, in: 110, of: 1, startTime: 999),
            entry(111, in: 111, of: 110, startTime: 1_000),
        ])
        #expect(members(&tree, again) == [100])
    }

    /// A process that started before its supposed parent had an earlier parent with the same id.
    @Test func `no process is older than its parent`() {
        var tree = ProcessTree(session: 100)
        let snapshot = makeSnapshot([
            entry(100, in: 100, of: 10), entry(110, in: 110, of: 100, startTime: 99),
        ])
        #expect(members(&tree, snapshot) == [100])
    }

    @Test func `a snapshot is taken once for all callers, and only on demand`() {
        var count = 0
        let entries = (100..<150).map { (id: Int32) in entry(id, in: id, of: Self.reaper) }
        let snapshot = ProcessSnapshot(reaper: Self.reaper) { _ in
            nil
        } entries: {
            count += 1
            return entries
        }
        #expect(!snapshot.isTaken)
        for entry in entries {
            var tree = ProcessTree(session: entry.processID, marker: mark)
            #expect(tree.members(in: snapshot) == [entry])
        }
        #expect(snapshot.isTaken && count == 1)
    }

    @Test func `only exited orphans are reaped, and never a leader`() {
        let snapshot = makeSnapshot([
            entry(100, in: 100, of: 10, isZombie: true), entry(101, in: 101, of: 10),
            entry(102, in: 102, of: 10, isZombie: true), entry(103, in: 100, of: 1, isZombie: true),
        ])
        // 100 leads a run, 101 is alive, and 103 is not a child of the reaper.
        #expect(snapshot.endedStrays(sparing: [100]).map(\.processID) == [102])
    }

    @Test func `process markers differ between runs, and are stable for one run`() {
        let marks = (0..<10_000).map { ProcessMarker("01RUN\($0)") }
        #expect(Set(marks).count == marks.count)
        #expect(ProcessMarker("01RUN7") == marks[7])
    }
}

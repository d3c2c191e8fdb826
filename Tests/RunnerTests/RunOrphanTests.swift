// The leftover processes of a previous runner are terminated, and no others.

import Foundation
import LockLease
import LogSink
import Platform
import TestSupport
import Testing
import Vocabulary

@testable import Runner
@testable import RunnerFixtures

@Suite(.tags(.integration), .serialized)
final class RunOrphanTests: Sendable {
    let folder: String
    let loop = EventLoop(name: "orphans")

    init() throws {
        folder = NSTemporaryDirectory() + "rota-" + UUID().uuidString
    }

    deinit {
        loop.stop()
        try? FileManager.default.removeItem(atPath: folder)
    }

    @Test func `leftover trees of a previous runner are terminated and their logs closed`()
        async throws
    {
        let first = try RunFixture(folder: folder)
        let order = RunOrder.shell("trap '' TERM; echo up; while :; do sleep 0.05; done")
        // Once the log has the three bytes of "up\n", the shell has set its trap.
        await first.manager.start(order)
        try await requireEventually {
            (try? await first.sink.read(order.grant.run, from: 0, limit: 9))?.end == 3
        }
        // The first runner still runs and will see its run's end, so the second, which stands for
        // its successor, has its own log.
        let second = try RunFixture(folder: folder)
        try await second.sink.open(order.grant.run, job: order.grant.key.job, keep: Retention())
        #expect(await second.manager.adoptOrphans() == 1)
        let log = try await second.log(of: order)
        let note = "the runner restarted; any remaining processes of this run were stopped"
        #expect(log == ["note \(note)"])
        #expect(try await second.sink.read(order.grant.run, from: 0, limit: 1).hasFailed)
        let report = try await second.report(of: order)
        #expect(report.state == .lost)
        #expect(report.reason == "the runner of its node was ended")
        // The first runner also records the end in the same file, and forgets it once it is
        // reported.
        _ = try await first.report(of: order)
        try await requireEventually { second.journal.isEmpty }
        #expect(await second.manager.adoptOrphans() == 0)
    }

    @Test func `a reused process id is left alone`() async throws {
        let child = try ChildProcess.spawn(
            ChildCommand(program: "/bin/sleep", arguments: ["68"]),
            on: loop
        ) { _ in }
        let entry = try #require(ProcessTable.entry(of: child.processID))
        let boot = ProcessTable.bootID
        let pidAndStartKey = #""pid":\#(child.processID),"start""#
        let thisBoot = "{\"boot\":\"\(boot)\"}"
        // Each journal line is a run id and fields of that run. Two runs name the child's id, with
        // another start time or boot. The lines of the other runs are incomplete.
        try appendToJournal("01OTHERSTART \(thisBoot)", "01OTHERSTART {\(pidAndStartKey):1}")
        try appendToJournal(
            "01OTHERBOOT {\"boot\":\"no\"}",
            "01OTHERBOOT {\(pidAndStartKey):\(entry.startTime)}"
        )
        try appendToJournal(
            "01EMPTY {}",
            "01TORN \(thisBoot)",
            "01TORN {\"pid\":1,\"start\":no",
            "01T"
        )
        let fixture = try RunFixture(folder: folder)
        #expect(await fixture.manager.adoptOrphans() == 0)
        try await requireEventually { fixture.journal.isEmpty }
        #expect(ProcessTable.entry(of: child.processID)?.isZombie == false)
        child.endTree(.kill)
        try await reap(child)
    }

    @Test func `members are found by their environment when the leader is not known`() async throws
    {
        let run = "01UNRECORDED\(getpid())"
        let child = try ChildProcess.spawn(
            ChildCommand(
                program: "/bin/sh",
                arguments: ["-c", "sleep 69 & wait"],
                environment: ["ROTA_RUN_ID": run, "PATH": "/bin:/usr/bin"]
            ),
            on: loop
        ) { _ in }
        // The kernel shows the environment only once the program has been loaded.
        try await requireEventually {
            ProcessTable.variable("ROTA_RUN_ID", of: child.processID) == "\(run)"
        }
        try appendToJournal("\(run) {\"boot\":\"\(ProcessTable.bootID)\"}")
        let fixture = try RunFixture(folder: folder)
        #expect(await fixture.manager.adoptOrphans() == 1)
        #expect(child.isTreeGone())
        try await reap(child)
    }

    @Test func `a daemon in a session of its own is ended though its leader has gone`()
        async throws
    {
        let run = "01DAEMON\(getpid())"
        // The script forks twice into new sessions and clears the environment, so only the mark
        // identifies the daemon. The leader exits once the daemon has written its id to this file.
        let found = folder + "/daemon"
        try FileStore.makeFolder(folder)
        var command = ChildCommand(
            program: "/bin/sh",
            arguments: [
                "-c",
                """
                trap '' TERM
                setsid sh -c 'setsid env -i /bin/sh -c "
                    echo \\$\\$ >\(found); while :; do /bin/sleep 0.02; done" & exit 0' &
                while [ ! -s \(found) ]; do sleep 0.02; done
                """,
            ],
            environment: ["PATH": "/bin:/usr/bin"]
        )
        command.marker = ProcessMarker(run)
        let child = try ChildProcess.spawn(command, on: loop) { _ in }
        let leader = try #require(ProcessTable.entry(of: child.processID))
        try await requireEventually {
            ProcessTable.entry(of: child.processID)?.isZombie ?? true
        }
        try await reap(child)
        let text = String(decoding: try FileStore.read(found), as: UTF8.self)
        let daemon = try #require(Int32(text.dropLast()))
        #expect(ProcessTable.entry(of: daemon) != nil)
        try appendToJournal(
            "\(run) {\"boot\":\"\(ProcessTable.bootID)\"}",
            "\(run) {\"pid\":\(leader.processID),\"start\":\(leader.startTime)}"
        )
        let fixture = try RunFixture(folder: folder)
        #expect(await fixture.manager.adoptOrphans() == 1)
        #expect(ProcessTable.entry(of: daemon)?.isZombie ?? true)
        #expect(fixture.journal.isEmpty)
    }

    @Test func `one scan of the process marks serves all runs`() throws {
        let boot = "{\"boot\":\"\(ProcessTable.bootID)\"}"
        for number in 0..<50 { try appendToJournal("01R\(number) \(boot)") }
        let journal = try RunJournal(dataFolder: folder)
        // Process n has the mark of the run 01Rn; each mark must be read once, not once per run.
        let table = (1...9).map { number in
            ProcessEntry(processID: number, parent: 1, group: 2, session: 2, startTime: 7)
        }
        var asked = 0
        let snapshot = ProcessSnapshot(reaper: 1, isStray: { _ in true }) { entry in
            asked += 1
            return ProcessMarker("01R\(entry.processID)")
        } entries: {
            table
        }
        let found = journal.entries.flatMap { journal.members(of: $0, in: snapshot) }
        #expect(Set(found.map(\.processID)) == Set(1...9) && asked == 9)
    }

    @Test func `no process counts as gone while it cannot be inspected`() throws {
        let journal = try RunJournal(dataFolder: folder)
        let entry = RunJournal.Entry(run: RunID("01X"), bootID: ProcessTable.bootID)
        let orphans = Orphans(runs: [entry], groups: [], journal: journal)
        let own = ProcessEntry(processID: 9, parent: 1, group: 9, session: 9, startTime: 1)
        // A table that lacks even the runner's own process comes from a scan that has failed.
        for entries in [[], [own]] {
            let snapshot = ProcessSnapshot(reaper: 9, isStray: { _ in true }) { _ in
                nil
            } entries: {
                entries
            }
            #expect(orphans.areGone(in: snapshot) == !entries.isEmpty)
        }
    }

    @Test(.needsCgroups) func `cgroups of a previous runner are emptied and removed`()
        async throws
    {
        let root = try CgroupRoot(named: "rota-orphans", of: folder)
        defer { root.remove() }
        var command = ChildCommand(
            program: "/bin/sh",
            arguments: ["-c", "trap '' TERM; while :; do sleep 0.05; done"],
            environment: ["PATH": "/bin:/usr/bin"]
        )
        // One cgroup belongs to a run that is not in the journal, and the other is empty.
        command.cgroup = try root.makeFolder(named: "01UNNOTED")
        _ = try root.makeFolder(named: "01EMPTY")
        let child = try ChildProcess.spawn(command, on: loop) { _ in }
        let fixture = try RunFixture(host: TaskHost(cgroups: root), folder: folder)
        #expect(await fixture.manager.adoptOrphans() == 1)
        #expect(root.folders.isEmpty)
        #expect(ProcessTable.entry(of: child.processID)?.isZombie ?? true)
        try await reap(child)
    }

    /// Writes in the journal, as a runner does.
    private func appendToJournal(_ lines: String...) throws {
        try FileStore.makeFolder(folder)
        let notes = try LineJournal(path: folder + "/runs.journal")
        for line in lines { try notes.append(line) }
    }

    private func reap(_ child: ChildProcess) async throws {
        child.release()
        try await requireEventually { ProcessTable.entry(of: child.processID) == nil }
    }
}

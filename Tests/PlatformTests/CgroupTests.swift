// Cgroups, where this machine lets us make some.

import Foundation
import Platform
import TestSupport
import Testing
import Vocabulary

@Suite(.tags(.integration), .serialized)
final class CgroupTests: Sendable {
    let loop = EventLoop(name: "cgroups")

    deinit {
        loop.stop()
    }

    @Test(.needsCgroups) func `no process escapes a cgroup, which is killed as a whole`()
        async throws
    {
        let root = try CgroupRoot(named: "rota-test-\(getpid())")
        defer { CgroupFolder(path: root.path).remove() }
        let group = try root.makeFolder(named: "01RUN")
        #expect(!group.isPopulated)
        var command = ChildCommand.shell(StrayTests.daemon)
        command.cgroup = group
        let watch = Watch()
        let child = try ChildProcess.spawn(command, on: loop) { watch.add($0) }
        try await requireEventually { watch.result.exit == .code(0) }
        // Both output streams close once the daemon has printed its pid.
        try await requireEventually { watch.result.closed.count == 2 }
        let snapshot = ProcessSnapshot()
        #expect(group.isPopulated && !child.isTreeGone(in: snapshot))
        #expect(group.processIDs.contains(Int32(watch.result.text(.out).dropLast()) ?? 0))
        // The daemon ignores TERM, so only KILL ends it.
        child.endTree(.terminate, in: snapshot)
        #expect(!child.isTreeGone(in: snapshot))
        child.endTree(.kill, in: snapshot)
        try await requireEventually { child.isTreeGone(in: snapshot) }
        #expect(!snapshot.isTaken, "a group answers without a look at all processes")
        child.release()
        #expect(root.folders.map(\.name) == ["01RUN"])
        group.remove()
        #expect(root.folders.isEmpty)
    }

    @Test(.needsCgroups) func `the group for runs is made again when it is gone`()
        throws
    {
        let root = try CgroupRoot(named: "rota-gone-\(getpid())")
        defer { CgroupFolder(path: root.path).remove() }
        // As systemd does it once a unit's main process has ended.
        CgroupFolder(path: root.path).remove()
        #expect(!FileStore.exists(root.path))
        let group = try root.makeFolder(named: "01RUN")
        #expect(FileStore.exists(group.path + "/cgroup.procs"))
        group.remove()
    }

    @Test(.needsCgroups) func `groups below a group belong to it`() async throws {
        let root = try CgroupRoot(named: "rota-below-\(getpid())")
        defer { CgroupFolder(path: root.path).remove() }
        let group = try root.makeFolder(named: "01RUN")
        // Forked before it prints, because a TERM that arrives while the shell forks would miss it.
        var command = ChildCommand.shell(
            """
            mkdir \(group.path)/own; echo $$ >\(group.path)/own/cgroup.procs
            sleep 73 & echo up; wait
            """
        )
        command.cgroup = group
        let watch = Watch()
        let child = try ChildProcess.spawn(command, on: loop) { watch.add($0) }
        // A zombie would keep the testing library from seeing the end of any later exit test.
        defer { child.release() }
        try await requireEventually { watch.result.text(.out) == "up\n" }
        #expect(group.isPopulated && group.processIDs.contains(child.processID))
        child.endTree(.terminate)
        try await requireEventually { watch.result.exit == .signal(SIGTERM) && child.isTreeGone() }
        child.release()
        group.remove()
        #expect(root.folders.isEmpty)
    }

    @Test func `processes are signalled once each, the oldest first`() {
        // Each pair is a process id and a start time; the lower id goes first in a tie.
        let members = [(3, 20), (9, 10), (2, 20), (9, 10)].map { number, time in
            ProcessEntry(processID: number, parent: 1, group: 1, session: 1, startTime: time)
        }
        #expect(ProcessTree.signalOrder(of: members).map(\.processID) == [9, 2, 3])
    }

    /// The shell gets TERM first, and its trap starts `sleep 0.3` while the 200 other processes may
    /// still be waiting for their signal.
    ///
    /// `tidy` is printed only if that new process gets none.
    @Test(.needsCgroups, arguments: 1...3)
    func `a process that a shell starts in response to TERM is not sent TERM too`(
        round: Int
    ) async throws {
        let root = try CgroupRoot(named: "rota-order-\(getpid())-\(round)")
        defer { CgroupFolder(path: root.path).remove() }
        var command = ChildCommand.shell(
            """
            for i in $(seq 200); do sleep 74 & done
            trap 'echo begun; sleep 0.3 && echo tidy; exit' TERM; echo up; wait $!; exit 3
            """
        )
        command.cgroup = try root.makeFolder(named: "01RUN")
        let watch = Watch()
        let child = try ChildProcess.spawn(command, on: loop) { watch.add($0) }
        defer { child.release() }
        try await requireEventually { watch.result.text(.out) == "up\n" }
        child.endTree(.terminate)
        try await requireEventually { watch.result.exit != nil && child.isTreeGone() }
        try await requireEventually { watch.result.text(.out).hasSuffix("tidy\n") }
        #expect(watch.result.text(.out) == "up\nbegun\ntidy\n")
    }

    @Test func `a group that cannot be joined is named`() throws {
        var command = ChildCommand(program: "/bin/true")
        command.cgroup = CgroupFolder(path: "/no/such/group")
        let refusal = #expect(throws: SpawnError.self) {
            try ChildProcess.spawn(command, on: loop) { _ in }
        }
        #expect(refusal.map { "\($0)" }?.contains("/no/such/group") == true)
    }

    @Test func `the process's own cgroup is found under any mount`() {
        // `mount` is a line of /proc/self/mountinfo, and `group` is the cgroup v2 of the process.
        func own(_ mount: String, _ group: String) -> String? {
            let mounts = """
                22 1 0:20 / /proc rw,relatime - proc proc rw
                30 1 0:26 / /sys/fs/cgroup/pids rw - cgroup cgroup rw,pids
                \(mount)
                """
            return CgroupRoot.ownGroup(mounts: mounts, groups: "3:pids:/a\n0::\(group)\n")
        }
        let unified = "31 1 0:27 / /sys/fs/cgroup rw,nosuid shared:9 - cgroup2 cgroup2 rw"
        #expect(own(unified, "/") == "/sys/fs/cgroup")
        #expect(own(unified, "/a.slice/rota") == "/sys/fs/cgroup/a.slice/rota")
        // As in a container, this mount has the group /docker/ab as its root.
        let inside = "31 1 0:27 /docker/ab /sys/fs/cgroup rw - cgroup2 cgroup rw"
        #expect(own(inside, "/docker/ab") == "/sys/fs/cgroup")
        #expect(own(inside, "/docker/ab/x") == "/sys/fs/cgroup/x")
        #expect(own(inside, "/docker/abc") == nil)
        #expect(own("", "/") == nil)
    }
}

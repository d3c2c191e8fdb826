// The options of shell tasks, through the manager and on the real system.

import Foundation
import LockLease
import LogSink
import Platform
import Runner
import TestSupport
import Testing
import Vocabulary

@testable import RunnerFixtures

@Suite(.tags(.integration), .serialized)
struct ShellTaskTests {
    func order(
        _ command: String = "true",
        _ change: (inout ShellTask) -> Void
    ) -> RunOrder {
        var task = ShellTask(command: command)
        change(&task)
        return .order(.shell(task))
    }

    @Test func `a program gets its arguments verbatim, without a shell`() async throws {
        let fixture = try RunFixture()
        let words = ["/usr/bin/printf", "%s\\n", "a b", "$HOME", "`id`", "", "*"]
        let order = RunOrder.order(.shell(ShellTask(program: words)))
        #expect(try await fixture.run(order).state == .succeeded)
        let log = try await fixture.log(of: order)
        #expect(log == ["out a b", "out $HOME", "out `id`", "out ", "out *"])
    }

    @Test func `exit codes that the job calls success are success`() async throws {
        let fixture = try RunFixture()
        let two = try await fixture.run(order("exit 2") { $0.successCodes = [0, 2] })
        #expect(two.state == .succeeded && two.exit == .code(2) && two.reason.isEmpty)
        let zero = try await fixture.run(order("exit 0") { $0.successCodes = [2, 3] })
        #expect(zero.state == .failed)
        #expect(zero.reason == "exit 0; expected 2, 3")
    }

    @Test func `a limit that ended the task is named`() async throws {
        let fixture = try RunFixture()
        let time = try await fixture.run(
            order("while :; do :; done") { $0.limits.cpuTime = .seconds(1) }
        )
        #expect(time.reason == "it used up its limit of 1s of CPU time (signal 24)")
        // The task writes 9,000 bytes to a file, which it unlinks first so that none is left.
        let size = try await fixture.run(
            order("f=/tmp/rota-$$; exec 3>$f; rm $f; exec head -c 9000 /dev/zero >&3") {
                $0.limits.fileSize = 4_096
            }
        )
        #expect(size.reason.hasPrefix("it reached its file size limit of 4KB"))
    }

    @Test func `the task gets its own umask and niceness`() async throws {
        let fixture = try RunFixture()
        let order = order("umask; nice") {
            $0.umask = 0o077
            // Only root may go below the niceness that the tests were started with.
            $0.niceness = 19
        }
        #expect(try await fixture.run(order).state == .succeeded)
        #expect(try await fixture.log(of: order) == ["out 0077", "out 19"])
    }

    @Test(.needsRoot) func `a task runs as its user, with that user's home`() async throws {
        var rule = HostRule()
        rule.users = ["nobody"]
        let fixture = try RunFixture(host: TaskHost(rules: .fixed(rule)))
        let order = order("id -un; echo $USER $LOGNAME $HOME; pwd") { $0.user = "nobody" }
        #expect(try await fixture.run(order).state == .succeeded)
        let home = try #require(try HostUser.named("nobody")?.home)
        let log = try await fixture.log(of: order)
        #expect(log == ["out nobody", "out nobody nobody \(home)", "out /"])
    }

    @Test func `a task can use its home folder as working directory`() async throws {
        let fixture = try RunFixture()
        let order = order("pwd -P") { $0.directory = ShellTask.home }
        #expect(try await fixture.run(order).state == .succeeded)
        let home = URL(filePath: HostUser.own.home).resolvingSymlinksInPath().path
        #expect(try await fixture.log(of: order) == ["out \(home)"])
    }

    @Test func `processes that a task leaves behind are ended, and the run says which`()
        async throws
    {
        let fixture = try RunFixture()
        let report = try await fixture.run(order("sleep 61 & echo up") { _ in })
        #expect(report.state == .succeeded)
        #expect(report.reason == "a process that it left behind was ended: sleep")
    }

    @Test func `processes that a task may leave behind go on, also while they print`()
        async throws
    {
        let fixture = try RunFixture()
        let file = NSTemporaryDirectory() + "left-" + UUID().uuidString
        defer { try? FileManager.default.removeItem(atPath: file) }
        let wait = "while [ -e \(file) ]; do sleep 0.02; done"
        try FileStore.rewrite(file, with: [])
        // The leftover process waits until the file is removed, prints, and creates it again.
        let command = "(\(wait); echo late; echo on >\(file)) & echo up"
        let order = order(command) { $0.leftovers = .leave }
        let report = try await fixture.run(order)
        #expect(report.state == .succeeded && report.reason.isEmpty)
        try FileManager.default.removeItem(atPath: file)
        try await requireEventually { FileStore.exists(file) }
        #expect(try await fixture.log(of: order) == ["out up"])
    }

    @Test func `a run can wait for what its command started`() async throws {
        let fixture = try RunFixture()
        let order = order("(sleep 3; echo late) & echo up") { $0.leftovers = .wait }
        #expect(try await fixture.run(order).state == .succeeded)
        #expect(try await fixture.log(of: order) == ["out up", "out late"])
    }

    @Test func `what the host rule forbids fails before anything starts, with its message`()
        async throws
    {
        let fixture = try RunFixture()
        let order = order("echo started") { $0.user = "daemon" }
        let report = try await fixture.run(order)
        #expect(report.state == .failed && report.exit == nil)
        #expect(report.reason.contains("does not allow tasks as the user daemon"))
        #expect(try await fixture.log(of: order) == ["note \(report.reason)"])
        try await requireEventually { fixture.journal.isEmpty }
        var rule = HostRule()
        // A user that the rule allows but that does not exist is refused as well.
        rule.users = ["no-such-user-here"]
        let open = try RunFixture(host: TaskHost(rules: .fixed(rule)))
        let unknown = try await open.run(self.order { $0.user = "no-such-user-here" })
        #expect(unknown.reason.contains("there is no user no-such-user-here on this node"))
    }

    @Test(arguments: ["/bin/sh", "/usr/bin/env sh"])
    func `the refusal of a script mentions its shebang line`(words: String) async throws {
        var rule = HostRule()
        rule.programs = ["/opt/jobs/"]
        let fixture = try RunFixture(host: TaskHost(rules: .fixed(rule)))
        let refused = try await fixture.run(order { $0.script = TaskFile(script: "#!\(words)\n") })
        let end = """
            /sh: write one of /opt/jobs/ in the script's #! line; if another node allows it: \
            rota job set JOB where.nodes=NODE
            """
        #expect(refused.reason.hasSuffix(end))
    }

    @Test func `a changed rule applies from the next run`() async throws {
        let path = NSTemporaryDirectory() + "rota-rule-" + UUID().uuidString
        defer { try? FileManager.default.removeItem(atPath: path) }
        var host = RunnerHost()
        host.rulePath = path
        try Data("program /bin/\n".utf8).write(to: URL(filePath: path))
        let fixture = try RunFixture(host: TaskHost(rules: .host(host)))
        #expect(try await fixture.run(.shell("true")).state == .succeeded)
        try Data("program /opt/jobs/\n".utf8).write(to: URL(filePath: path))
        let refused = try await fixture.run(.shell("true"))
        #expect(refused.reason.contains("does not allow the program /bin/sh"))
        try FileManager.default.removeItem(atPath: path)
        let unread = try await fixture.run(.shell("true"))
        #expect(unread.state == .returned && unread.reason.contains("there is no such file"))
    }

    @Test(.needsCgroups)
    func `in a cgroup a run ends with all it started, and leaves no group`() async throws {
        let root = try CgroupRoot(named: "rota-runs-\(getpid())")
        defer { CgroupFolder(path: root.path).remove() }
        let fixture = try RunFixture(host: TaskHost(cgroups: root))
        // Both `sleep` processes leave the session, and one also clears its environment.
        let script = "setsid env -i sleep 74 & setsid setsid sleep 75 & echo up; wait"
        let order = RunOrder.shell(script)
        await fixture.manager.start(order)
        try await requireEventually {
            // The three bytes are "up" and its newline.
            (try? await fixture.sink.read(order.grant.run, from: 0, limit: 9))?.end == 3
        }
        let group = try #require(root.folders.first)
        #expect(group.name == order.grant.run.text && group.folder.isPopulated)
        await fixture.manager.kill(order.kill())
        #expect(try await fixture.report(of: order).state == .killed)
        #expect(root.folders.isEmpty)
    }
}

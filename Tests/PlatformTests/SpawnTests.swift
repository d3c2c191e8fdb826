// Spawn options beyond program and folder: user, limits, and ending with the parent.

import Foundation
@testable import Platform
import TestSupport
import Testing
import Vocabulary

@Suite(.reapsLeftovers, .tags(.integration), .serialized)
final class SpawnTests: Sendable {
    let loop = EventLoop(name: "spawns")

    deinit {
        loop.stop()
    }

    @Test func `umask, niceness and every limit are as requested`() async throws {
        var command = ChildCommand.shell("umask; nice; cat /proc/self/limits")
        command.umask = 0o027
        // Only root may go below the niceness that the tests were started with.
        command.niceness = 19
        command.limits.memory = 64 << 20
        command.limits.cpuTime = .seconds(30)
        command.limits.processes = 1_234
        command.limits.files = 64
        command.limits.fileSize = 5_000
        let text = try await run(command).text(.out)
        #expect(text.hasPrefix("0027\n19\n"))
        // The hard CPU limit is a second higher, so that SIGXCPU comes before SIGKILL.
        for (name, soft, hard) in [
            ("Max cpu time", "30", "31"), ("Max file size", "5000", "5000"),
            ("Max data size", "67108864", "67108864"), ("Max processes", "1234", "1234"),
            ("Max open files", "64", "64"),
        ] {
            let line = text.split(separator: "\n").first { $0.hasPrefix(name) }
            let words = line?.dropFirst(name.count).split(separator: " ").prefix(2)
            #expect(words.map { Array($0) } == [Substring(soft), Substring(hard)], "\(name)")
        }
    }

    @Test func `a limit is never raised above the inherited one`() async throws {
        // A request above the inherited hard limit leaves that limit as it is.
        var command = ChildCommand(program: "/bin/sh", arguments: ["-c", "ulimit -n"])
        let before = try await run(command).text(.out)
        command.arguments = ["-c", "ulimit -Hn"]
        let most = try await run(command).text(.out)
        command.limits.files = (Int(most.dropLast()) ?? 0) + 1_000
        #expect(try await run(command).text(.out) == most)
        #expect(!before.isEmpty)
    }

    @Test func `limits terminate a process that exceeds them`() async throws {
        // `tail` cannot buffer 90 MB within the memory limit, so `wc` counts no bytes.
        var command = ChildCommand.shell("head -c 100000000 /dev/zero | tail -c 90000000 | wc -c")
        command.limits.memory = 32 << 20
        #expect(try await run(command).text(.out) == "0\n")
        command = .shell("f=/tmp/rota-$$; exec 3>$f; rm $f; exec head -c 100000 /dev/zero >&3")
        command.limits.fileSize = 1_000
        #expect(try await run(command).exit == .signal(SIGXFSZ))
        command = .shell("while :; do :; done")
        command.limits.cpuTime = .seconds(1)
        #expect(try await run(command).exit == .signal(SIGXCPU))
    }

    @Test(.needsRoot) func `switching to another user includes the groups`() async throws {
        let user = try #require(try HostUser.named("nobody"))
        var command = ChildCommand.shell("id -un; id -G; grep -E '^(Uid|Gid)' /proc/self/status")
        command.identity = user
        let lines = try await run(command).text(.out).split(separator: "\n").map(String.init)
        let (uid, gid) = (user.userID, user.groupID)
        #expect(lines.first == "nobody")
        #expect(Set(lines[1].split(separator: " ").compactMap { UInt32($0) }) == Set(user.groups))
        // Each line has the real, effective, saved and file system id.
        #expect(lines[2] == "Uid:\t\(uid)\t\(uid)\t\(uid)\t\(uid)")
        #expect(lines[3] == "Gid:\t\(gid)\t\(gid)\t\(gid)\t\(gid)")
        #expect(geteuid() == 0, "the user of this process has not changed")
    }

    @Test(.needsRoot) func `a folder is entered as the task's user`() throws {
        var command = ChildCommand(program: "/bin/true", directory: "/root")
        command.identity = try HostUser.named("nobody")
        #expect(refusal(command) == .directoryRefused("/root"))
        // The program is also checked as that user: only its owner, root, may execute this one.
        let folder = NSTemporaryDirectory() + "rota-\(UUID().uuidString)"
        try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(atPath: folder) }
        let program = folder + "/program"
        try Data("#!/bin/sh\n".utf8).write(to: URL(filePath: program))
        try FileManager.default.setAttributes([.posixPermissions: 0o700], ofItemAtPath: program)
        command.directory = nil
        command.program = program
        #expect(refusal(command) == .notExecutable(program))
    }

    @Test(.needsRoot) func `a failure to switch user names the user`() throws {
        var command = ChildCommand(program: "/bin/true")
        // More groups than the kernel takes.
        command.identity = HostUser(
            name: "backup",
            userID: 34,
            groupID: 34,
            groups: Array(repeating: 34, count: 70_000),
            home: "/",
            shell: "/bin/sh"
        )
        let refusal = refusal(command).map { "\($0)" }
        #expect(refusal?.hasPrefix("cannot become user backup: ") == true)
    }

    @Test func `users are looked up with their groups`() throws {
        #expect(try HostUser.named("no-such-user-here") == nil)
        let root = try #require(try HostUser.named("root"))
        #expect(root.userID == 0 && root.home == "/root" && root.groups.contains(0))
        #expect(HostUser.own.userID == geteuid())
    }

    @Test func `a child can be kept from gaining privileges`() async throws {
        var command = ChildCommand.shell("grep NoNewPrivs /proc/self/status")
        #expect(try await run(command).text(.out) == "NoNewPrivs:\t0\n")
        command.isWithoutNewPrivileges = true
        #expect(try await run(command).text(.out) == "NoNewPrivs:\t1\n")
    }

    @Test func `a child dies with the thread that started it, if that is requested`() async throws {
        // `exit` is how the child ends when that thread does; with `nil` it lives until SIGTERM.
        for (endsWithItsStarter, exit) in [(true, ChildExit.signal(SIGKILL)), (false, nil)] {
            let starter = EventLoop(name: "starter")
            let watch = Watch()
            var command = ChildCommand(program: "/bin/sleep", arguments: ["71"])
            command.diesWithParentThread = endsWithItsStarter
            let order = command
            let child = try await withCheckedThrowingContinuation { continuation in
                starter.call { [loop] in
                    continuation.resume(
                        with: Result {
                            try ChildProcess.spawn(order, on: loop) { watch.add($0) }
                        }
                    )
                }
            }
            starter.stop()
            if exit != nil { try await requireEventually { watch.result.exit == exit } }
            child.endTree(.terminate)
            try await requireEventually { watch.result.exit == (exit ?? .signal(SIGTERM)) }
            child.release()
        }
    }

    @Test func `can be terminated without its descendants`() async throws {
        let watch = Watch()
        let child = try ChildProcess.spawn(.shell("sleep 73 & wait"), on: loop) { watch.add($0) }
        try await requireEventually { child.members() == ["sleep"] }
        child.end(.terminate)
        try await requireEventually { watch.result.exit == .signal(SIGTERM) }
        #expect(child.members() == ["sleep"])
        child.endTree(.kill)
        try await requireEventually { child.isTreeGone() }
        child.release()
    }

    @Test func `descendants carry the mark, whatever else they drop`() async throws {
        let mark = ProcessMarker("01MARK\(getpid())")
        var command = ChildCommand.shell("setsid env -i sleep 72 & echo $!; wait")
        command.marker = mark
        let watch = Watch()
        let child = try ChildProcess.spawn(command, on: loop) { watch.add($0) }
        try await requireEventually { watch.result.text(.out).hasSuffix("\n") }
        let printed = watch.result.text(.out).dropLast()
        let offspring = try #require(Int32(printed))
        // Wait until `setsid` has moved the descendant into a session of its own.
        try await requireEventually {
            ProcessTable.entry(of: offspring).map { $0.session == offspring } == true
        }
        #expect(ProcessMarker(of: offspring) == mark)
        #expect(ProcessMarker(of: child.processID) == mark)
        #expect(ProcessMarker(of: 1) != mark)
        child.endTree(.kill)
        try await requireEventually { child.isTreeGone() && watch.result.exit != nil }
        child.release()
    }

    @Test func `a failed spawn leaves neither zombie nor descriptor`() async throws {
        // In a process of its own: other tests open descriptors at the same time.
        await #expect(processExitsWith: .success) {
            let fixture = SpawnTests()
            let before = try ProcessResources.descriptorsOutsideLoops()
            for _ in 0..<100 {
                #expect(fixture.refusal(ChildCommand(program: "/no/such")) != nil)
                let lost = ChildCommand(program: "/bin/true", directory: "/no/such")
                #expect(fixture.refusal(lost) != nil)
            }
            // Another thread may have a file open for a moment.
            try await requireEventually {
                try ProcessResources.descriptorsOutsideLoops().count <= before.count
            }
            try #require(ProcessResources.children().isEmpty, "a zombie is left")
        }
    }

    /// Runs `command` until it has exited and both of its output streams are closed.
    func run(_ command: ChildCommand) async throws -> Watch.Result {
        let watch = Watch()
        let child = try ChildProcess.spawn(command, on: loop) { watch.add($0) }
        try await requireEventually { watch.result.exit != nil && watch.result.closed.count == 2 }
        child.release()
        return watch.result
    }

    func refusal(_ command: ChildCommand) -> SpawnError? {
        #expect(throws: SpawnError.self) {
            try ChildProcess.spawn(command, on: loop) { _ in }
        }
    }
}

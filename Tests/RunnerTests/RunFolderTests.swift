// Scripts and files on the real system: their location, their owner, and their removal.

import Foundation
import LockLease
import LogSink
import Platform
import TestSupport
import Testing
import Vocabulary

@testable import Runner
@testable import RunnerFixtures

@Suite(.cleansUp, .tags(.integration)) struct `The folder of a run` {
    private let folder: TestFolder
    private let temporaryFolder: String

    init() throws {
        folder = try TestFolder()
        temporaryFolder = try folder.make("place")
    }

    /// Tasks run as another user where the tests may do that.
    private func fixture(_ change: (inout HostRule) -> Void = { _ in }) throws -> RunFixture {
        var rule = HostRule()
        change(&rule)
        var host = TaskHost(rules: .fixed(rule))
        host.temporaryFolder = temporaryFolder
        host.taskUser = geteuid() == 0 ? "nobody" : nil
        return try RunFixture(host: host, folder: folder.path("data"))
    }

    /// The folders of another process of `fixture`'s runner.
    private func folders(of fixture: RunFixture) -> RunFolders {
        let log = DaemonLog(name: "test", minimumLevel: .error)
        return RunFolders(in: temporaryFolder, dataFolder: fixture.folder, log: log)
    }

    private func order(
        _ lines: String,
        by interpreter: String = "/bin/sh -e",
        files: [String: String] = [:],
        _ change: (inout ShellTask) -> Void = { _ in }
    ) -> RunOrder {
        var task = ShellTask(script: "#!\(interpreter)\n\(lines)")
        task.files = files.map { TaskFile(name: $0.key, text: $0.value) }
        change(&task)
        return .order(.shell(task))
    }

    private func printed(by order: RunOrder, in fixture: RunFixture) async throws -> [String] {
        let report = try await fixture.run(order)
        let log = try await fixture.log(of: order)
        #expect(report.state == .succeeded, "\(report.reason) \(log)")
        return log.filter { $0.hasPrefix("out ") }.map { String($0.dropFirst(4)) }
    }

    /// Waits until the temporary folder is empty, and keeps `fixture` alive until then.
    private func requireNothingLeft(by fixture: RunFixture) async throws {
        try await requireEventually { FileStore.names(in: temporaryFolder) == [] }
        withExtendedLifetime(fixture) {}
    }

    /// The folder of a run that has printed it and goes on.
    private func startAndReadFolder(
        _ order: RunOrder,
        in fixture: RunFixture
    ) async throws -> String {
        await fixture.manager.start(order)
        var line: [UInt8]?
        try await requireEventually {
            line = try? await fixture.sink.read(order.grant.run, from: 0, limit: 999).lines.first?
                .line.text
            return line != nil
        }
        return String(decoding: line ?? [], as: UTF8.self)
    }

    @Test func `has the files byte for byte, and those with a shebang are executable`() async throws
    {
        let fixture = try fixture()
        let files = ["a/b/text": "e\u{301}\r\n{{job}}", "a/tool": "#!/bin/sh\necho ran"]
        // The tool is busy while a child that another test has just begun has it open for writing.
        let lines = """
            test "$(pwd -P)" = "$(cd "$ROTA_FILES"; pwd -P)"
            od -An -tx1 a/b/text; until a/tool; do sleep 0.1; done
            stat -c %a . a a/b/text a/tool; find . ! -user "$(id -u)"
            """
        #expect(
            try await printed(by: order(lines, files: files), in: fixture) == [
                // The bytes of the text, the tool's output, and the four modes that stat prints.
                " 65 cc 81 0d 0a 7b 7b 6a 6f 62 7d 7d", "ran", "700", "700", "600", "700",
            ]
        )
        try await requireNothingLeft(by: fixture)
    }

    @Test func `is found by its variable from another directory, and by a command`() async throws {
        let elsewhere = order("", files: ["a": "text\n"]) {
            $0.form = .line(#"pwd; cat "$ROTA_FILES/a""#)
            $0.directory = "/usr"
        }
        let fixture = try fixture()
        #expect(try await printed(by: elsewhere, in: fixture) == ["/usr", "text"])
        try await requireNothingLeft(by: fixture)
    }

    @Test func `is fresh for each run`() async throws {
        let fixture = try fixture()
        for _ in 1...2 {
            let lines = try await printed(by: order("ls; echo >more"), in: fixture)
            #expect(lines == ["rota-script"])
        }
        try await requireNothingLeft(by: fixture)
    }

    @Test func `is fresh for a retry`() async throws {
        let fixture = try fixture()
        let first = order("pwd; echo >>kept; echo >more; exit 1", files: ["kept": ""])
        #expect(try await fixture.run(first).state == .failed)
        var retry = order("pwd; ls; wc -c <kept", files: ["kept": ""])
        let key = first.grant.key
        retry.grant = Grant(
            run: retry.grant.run,
            key: RunKey(
                job: key.job,
                scheduledTime: key.scheduledTime,
                shard: key.shard,
                attempt: key.attempt + 1
            ),
            cause: first.grant.cause,
            fence: first.grant.fence,
            digest: first.grant.digest
        )
        let lines = try await printed(by: retry, in: fixture)
        // In the retry, `more` is gone and `kept` is empty again, and the folder has another path.
        #expect(Array(lines.dropFirst()) == ["kept", "rota-script", "0"])
        let path = try #require(lines.first)
        #expect(try await !fixture.log(of: first).contains("out \(path)"))
        try await requireNothingLeft(by: fixture)
    }

    @Test(.needsRoot) func `is closed to other users`() async throws {
        let fixture = try fixture { $0.users = ["nobody", "daemon"] }
        let owner = order("pwd; exec sleep 60")
        let path = try await startAndReadFolder(owner, in: fixture)
        let lines = "for f in \(path) \(path)/rota-script ..; do ls $f || echo closed; done"
        let other = order(lines) { $0.user = "daemon" }
        #expect(try await printed(by: other, in: fixture) == ["closed", "closed", "closed"])
        await fixture.manager.kill(owner.kill())
        #expect(try await fixture.report(of: owner).state == .killed)
        try await requireNothingLeft(by: fixture)
    }

    @Test func `is removed after a timeout, a failed start, and with leftover processes`()
        async throws
    {
        let fixture = try fixture()
        var slow = order("exec sleep 60")
        slow.spec.timeout = .milliseconds(50)
        #expect(try await fixture.run(slow).state == .timedOut)
        let missing = try await fixture.run(order("", by: "/no/such"))
        #expect(missing.reason.hasPrefix("there is no program `/no/such`"))
        // The background loop outlives the task, and ends only when the folder is removed.
        let leaving = order("while test -e rota-script; do sleep 0.1; done &") {
            $0.leftovers = .leave
        }
        #expect(try await fixture.run(leaving).state == .succeeded)
        try await requireNothingLeft(by: fixture)
    }

    @Test func `is removed with unreadable and deep subfolders, and no link is followed`()
        async throws
    {
        let fixture = try fixture()
        let outside = try folder.make("outside", mode: 0o777)
        try FileStore.rewrite(outside + "/kept", with: [])
        // The task leaves a link, a pipe, a name that is not UTF-8, 3,000 levels, and mode 0.
        let lines = """
            ln -s \(outside) link; mkfifo pipe; mkdir -p shut/in "$(printf '\\377')/x"
            mkdir -p "$(printf 'deep/%.0s' $(seq 3000))"; chmod 0 shut/in shut .
            """
        _ = try await printed(by: order(lines), in: fixture)
        try await requireNothingLeft(by: fixture)
        // This task replaces its own folder with a link to `outside`.
        let swap = #"rm -r "$ROTA_FILES"; ln -s \#(outside) "$ROTA_FILES""#
        _ = try await printed(by: order(swap), in: fixture)
        try await requireNothingLeft(by: fixture)
        #expect(FileStore.names(in: outside) == ["kept"] && FileStore.mode(of: outside) == 0o777)
    }

    @Test func `of a previous runner is removed by the next`() async throws {
        let fixture = try fixture()
        let former = folders(of: fixture)
        for _ in 1...3 {
            let left = try former.make(with: [TaskFile(name: "a/b", text: "")], for: .own)
            #expect(FileStore.exists(left.path + "/a/b"))
        }
        await fixture.manager.adoptOrphans()
        try await requireNothingLeft(by: fixture)
        try await requireEventually { FileStore.names(in: fixture.folder + "/run-folders") == [] }
    }

    @Test func `is all that the next runner removes from the parent folder`() async throws {
        let fixture = try fixture()
        let left = try folders(of: fixture).make(with: [], for: .own)
        let parentFolder = URL(filePath: left.path).deletingLastPathComponent().path
        try FileStore.makeFolder(parentFolder + "/other")
        let next = folders(of: fixture)
        next.removeLeftovers()
        try await requireEventually { !next.isRemoving }
        #expect(FileStore.names(in: parentFolder) == ["other"])
        withExtendedLifetime(fixture) {}
    }

    @Test(arguments: [false, true])
    func `is forgotten once a file or a link has replaced its parent folder`(
        isLink: Bool
    ) async throws {
        let fixture = try fixture()
        let left = try folders(of: fixture).make(with: [], for: .own)
        let parentFolder = URL(filePath: left.path).deletingLastPathComponent().path
        try FileManager.default.moveItem(atPath: parentFolder, toPath: parentFolder + "-moved")
        if isLink {
            try FileManager.default.createSymbolicLink(
                atPath: parentFolder,
                withDestinationPath: parentFolder + "-moved"
            )
        } else {
            try FileStore.rewrite(parentFolder, with: [])
        }
        let next = folders(of: fixture)
        next.removeLeftovers()
        try await requireEventually { !next.isRemoving }
        #expect(FileStore.names(in: fixture.folder + "/run-folders") == [])
        // The marker is gone, but the moved folder of the run is left untouched.
        #expect(FileStore.names(in: parentFolder + "-moved")?.count == 1)
    }

    @Test(.needsRoot, arguments: [false, true])
    func `is not removed once another user owns it`(isLeftover: Bool) async throws {
        let fixture = try fixture()
        let folders = folders(of: fixture)
        let nobody = try #require(try HostUser.named("nobody"))
        let made = try folders.make(with: [TaskFile(name: "kept", text: "")], for: nobody)
        // The folder was made for `nobody`, and now passes to root.
        try FileStore.setOwner(made.path, to: 0, group: 0, mode: 0o777)
        if isLeftover { folders.removeLeftovers() } else { folders.remove(made) }
        try await requireEventually { !folders.isRemoving }
        #expect(FileStore.names(in: made.path) == ["kept"])
        #expect(FileStore.mode(of: made.path) == 0o777)
        withExtendedLifetime(fixture) {}
    }

    @Test func `is not created behind a link that has replaced its parent folder`() async throws {
        let fixture = try fixture()
        let parentFolder = try #require(
            try await printed(by: order("dirname $ROTA_FILES"), in: fixture).first
        )
        try await requireNothingLeft(by: fixture)
        try FileManager.default.createSymbolicLink(
            atPath: parentFolder,
            withDestinationPath: temporaryFolder
        )
        #expect(try await printed(by: order("dirname $ROTA_FILES"), in: fixture) != [parentFolder])
        // Only the link remains.
        try await requireEventually { FileStore.names(in: temporaryFolder)?.count == 1 }
        withExtendedLifetime(fixture) {}
    }

    @Test func `that cannot be written fails the run with an explanation`() async throws {
        let fixture = try fixture()
        try FileManager.default.removeItem(atPath: temporaryFolder)
        let reason = try await fixture.run(order("true")).reason
        #expect(
            reason.hasPrefix(
                "its files could not be written: cannot create folder \(temporaryFolder)/"
            )
        )
        #expect(!FileStore.exists(fixture.folder + "/run-folders"), "nothing is noted in vain")
    }

    @Test func `does not bypass the host rule`() async throws {
        let fixture = try fixture { $0.programs = ["/usr/bin/sh"] }
        func finding(_ name: String) -> RunOrder {
            order("echo ran", by: "/usr/bin/env \(name)") { $0.environment["PATH"] = "/usr/bin" }
        }
        #expect(try await printed(by: finding("sh"), in: fixture) == ["ran"])
        // The rule checks the program that `env` would run, or `env` itself if it has options.
        for (refused, program) in [
            (finding("cat"), "/usr/bin/cat"), (finding("-S sh"), "/usr/bin/env"),
            (order("", by: "/bin/cat"), "/bin/cat"),
        ] {
            #expect(try await fixture.run(refused).reason.contains("allow the program \(program):"))
        }
        let bringing = order("true", by: "/usr/bin/sh", files: [".profile": ""])
        #expect(try await fixture.run(bringing).reason.contains("allow a job's own files"))
        try await requireNothingLeft(by: fixture)
        let fenced = try self.fixture { $0.directories = ["/usr"] }
        #expect(try await fenced.run(order("")).reason.contains("a task without a directory"))
        #expect(
            try await printed(by: order("pwd") { $0.directory = "/usr" }, in: fenced) == ["/usr"]
        )
        try await requireNothingLeft(by: fenced)
    }

    @Test func `does not reveal in its refusal what is on a job's PATH`() async throws {
        let fixture = try fixture { $0.programs = ["/usr/bin/sh"] }
        try folder.write("", to: "there/sh", mode: 0o700)
        var reasons: Set<String> = []
        for name in ["there", "missing"] {
            let asking = order("", by: "/usr/bin/env sh") {
                $0.environment["PATH"] = folder.path(name)
            }
            let report = try await fixture.run(asking)
            #expect(report.reason.contains("does not allow"))
            reasons.insert(report.reason)
        }
        #expect(reasons.count == 1)
    }
}

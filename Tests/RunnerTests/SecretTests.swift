import Foundation
import Glibc
import HTTPClient
import LockLease
import Runner
import TestSupport
import Testing
import Vocabulary

@testable import RunnerFixtures

@Suite final class SecretTests {
    private let folder: String
    private let other: String

    init() throws {
        let base = NSTemporaryDirectory() + "secrets-" + UUID().uuidString
        (folder, other) = (base + "/allowed", base + "/other")
        for path in [folder, other, folder + "/deep"] {
            try FileManager.default.createDirectory(
                atPath: path,
                withIntermediateDirectories: true
            )
        }
    }

    deinit {
        let base = (folder as NSString).deletingLastPathComponent
        try? FileManager.default.removeItem(atPath: base)
    }

    @discardableResult
    private func write(_ text: String, to path: String, mode: Int = 0o600) throws -> String {
        try Data(text.utf8).write(to: URL(filePath: path))
        try FileManager.default.setAttributes([.posixPermissions: mode], ofItemAtPath: path)
        return path
    }

    private func value(_ path: String) throws -> String? {
        try SecretResolver(folders: [folder]).values(of: ["DB": .file(path)])["DB"]
    }

    private func refusal(_ path: String) -> String {
        do {
            return "taken: \(try value(path) ?? "")"
        } catch {
            return "\(error)"
        }
    }

    @Test func `a secret is its file without one newline at the end`() throws {
        for (text, expected) in [
            ("s3cret", "s3cret"), ("s3cret\n", "s3cret"), ("s\n\n", "s\n"), ("", ""),
            ("ü ☂", "ü ☂"), ("hunter22\r\n", "hunter22"), ("\u{FEFF}hunter22\r\n", "hunter22"),
            ("a\r\nb\r\n", "a\r\nb"), ("a\r", "a\r"),
        ] {
            #expect(try value(write(text, to: folder + "/a")) == expected)
        }
        #expect(try value(write("x", to: folder + "/deep/b", mode: 0o640)) == "x")
        // A link within the folder, as orchestrators make them, is as good as a file.
        let link = folder + "/link"
        try FileManager.default.createSymbolicLink(atPath: link, withDestinationPath: "deep/b")
        #expect(try value(link) == "x")
    }

    @Test func `a secret in UTF-16 is named as such`() throws {
        let path = try write("", to: folder + "/w")
        try Data([0xFF, 0xFE, 0x68, 0x00]).write(to: URL(filePath: path))
        #expect(refusal(path) == "secret DB: \(path) is UTF-16; save it as UTF-8")
    }

    @Test func `a file outside the folder is refused, however it is reached`() throws {
        let outside = try write("no", to: other + "/o")
        #expect(refusal(outside).contains("is not below \(folder)"))
        let link = folder + "/out"
        try FileManager.default.createSymbolicLink(atPath: link, withDestinationPath: outside)
        #expect(refusal(link).contains("which leads to"))
        #expect(refusal(folder + "/../other/o").contains("is not below"))
        // This path begins with the folder's name, but is not inside the folder.
        let twin = try write("no", to: folder + "-twin")
        #expect(refusal(twin).contains("is not below"))
        #expect(throws: SecretResolver.Failure.self) {
            try SecretResolver(folders: []).values(of: ["DB": .file(outside)])
        }
    }

    @Test func `a path outside the folder is not even opened`() throws {
        // Opened for reading, this would have had its first byte taken.
        let pipe = other + "/pipe"
        try #require(unsafe mkfifo(pipe, 0o600) == 0)
        let writer = unsafe open(pipe, O_RDWR | O_NONBLOCK)
        defer { close(writer) }
        for path in [pipe, folder + "/../other/pipe", "/dev/watchdog", folder] {
            #expect(
                refusal(path) == "secret DB: \(path) is not below \(folder), where this "
                    + "node's owner keeps secrets for jobs"
            )
        }
    }

    @Test func `an error describes the file's problem, never its contents`() throws {
        let open = try write("s3cret", to: folder + "/open", mode: 0o644)
        #expect(refusal(open).contains("has the mode 0644"))
        #expect(refusal(folder + "/deep").contains("is not a file"))
        #expect(refusal(folder + "/none").contains("No such file"))
        let long = String(repeating: "x", count: 65_537)
        #expect(refusal(try write(long, to: folder + "/l")).contains("more than 65536 bytes"))
        // The final newline does not count toward the limit.
        let fitting = String(long.dropLast()) + "\n"
        #expect(try value(write(fitting, to: folder + "/l"))?.count == 65_536)
        #expect(refusal(try write("a\0b", to: folder + "/n")).contains("NUL"))
        _ = unsafe mkfifo(folder + "/pipe", 0o600)
        #expect(refusal(folder + "/pipe").contains("is not a file"))
    }

    @Test func `a reference must be an absolute path without parent components`() {
        #expect(SecretReference(text: "file:/etc/rota/secrets/db") == .file("/etc/rota/secrets/db"))
        for text in ["", "/etc/x", "file:x", "file:/a/../b", "file:/a//b", "file:/a/.", "env:X"] {
            #expect(SecretReference(text: text) == nil, "\(text)")
        }
    }

    private func fixtureAndOrder(
        _ secrets: [String: String],
        _ task: TaskSpec
    ) throws -> (
        RunFixture, RunOrder
    ) {
        var references: [String: SecretReference] = [:]
        for (name, text) in secrets {
            references[name] = .file(try write(text, to: folder + "/" + name))
        }
        let host = TaskHost(
            secrets: SecretResolver(folders: [folder]),
            addresses: try AddressRule("")
        )
        return (
            try RunFixture(host: host), .order(task) { [references] in $0.secrets = references }
        )
    }

    @Test(.tags(.integration))
    func `a secret does not leak through the reason of a run or its notes`()
        async throws
    {
        // The errors quote the missing folder and driver, whose names contain the secret.
        var shell = ShellTask(command: "true")
        shell.directory = "/no/zebra-crossing"
        let sql = SQLTask(connection: "Driver=zebra-crossing", statement: "SELECT 1")
        for task in [TaskSpec.shell(shell), .sql(sql)] {
            let (runFixture, order) = try fixtureAndOrder(["KEY": "zebra-crossing"], task)
            let report = try await runFixture.run(order)
            #expect(report.state == .failed)
            #expect(report.reason.contains("***"), "\(report.reason)")
            #expect(!report.reason.contains("zebra"))
            let log = try await runFixture.log(of: order)
            #expect(!log.contains { $0.contains("zebra") })
        }
    }

    @Test(.tags(.integration)) func `a secret does not leak in base64`() async throws {
        // The three prefixes put the secret at each of the three alignments of base64.
        let command = #"for user in a ab abc; do printf %s "$user:$KEY" | base64; done"#
        let (runFixture, order) = try fixtureAndOrder(
            ["KEY": "zebra-crossing"],
            .shell(ShellTask(command: command))
        )
        #expect(try await runFixture.run(order).state == .succeeded)
        let printed = try await runFixture.log(of: order).filter { $0.hasPrefix("out ") }
        // What remains encodes the prefix, the padding, and bits shared with the secret's ends.
        #expect(printed == ["out YTp***w==", "out YWI6***c=", "out YWJjOn***"])
    }

    @Test(.tags(.integration)) func `a run whose templates expand beyond the limit is not started`()
        async throws
    {
        var once = HTTPTask(url: "http://127.0.0.1:9/")
        once.body = String(repeating: "{{secret.S}}", count: 20_000)
        // Each header is within the limit by itself.
        var together = HTTPTask(url: "http://127.0.0.1:9/")
        for number in 1...64 {
            together.headers["X-\(number)"] = String(repeating: "{{secret.S}}", count: 60)
        }
        for task in [once, together] {
            let secret = String(repeating: "s", count: 60_000)
            let (runFixture, order) = try fixtureAndOrder(["S": secret], .http(task))
            let report = try await runFixture.run(order)
            #expect(report.state == .failed)
            #expect(report.reason.contains("would exceed 4MB"), "\(report.reason)")
        }
    }

    @Test(.tags(.integration)) func `a secret is also masked in its JSON-escaped form`()
        async throws
    {
        var shell = ShellTask(command: #"printf '%s\n' 'zebra\"crossing'"#)
        // Escaped forms are masked only in tasks that use a `{{json.…}}` template.
        shell.environment["NOTE"] = "{{json.parameters.note}}"
        let (runFixture, plain) = try fixtureAndOrder(["KEY": #"zebra"crossing"#], .shell(shell))
        var order = plain
        order.spec.flow.parameters["note"] = JobParameter()
        order.grant.inputs["parameters.note"] = "x"
        #expect(try await runFixture.run(order).state == .succeeded)
        #expect(try await runFixture.log(of: order).contains("out ***"))
    }

    @Test(.tags(.integration)) func `a run with more secrets than can be masked is refused`()
        async throws
    {
        var secrets: [String: String] = [:]
        // 17 × 65,000 = 1,105,000 bytes, just over the 1 MiB that can be masked.
        for number in 0..<17 { secrets["S\(number)"] = String(repeating: "x", count: 65_000) }
        let (runFixture, order) = try fixtureAndOrder(
            secrets,
            .shell(ShellTask(command: "echo started"))
        )
        let report = try await runFixture.run(order)
        #expect(report.state == .failed)
        #expect(report.reason.contains("its secrets total 1105000 bytes"))
        // Reading that much can take over a second, and a note on the slow start then comes first.
        let log = try await runFixture.log(of: order)
        let afterStart = log.drop { $0.hasPrefix("note its start is held up by ") }
        #expect(Array(afterStart) == ["note \(report.reason)"])
    }
}

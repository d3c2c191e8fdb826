// Hosts that are set up as people do it, by `init` and `join`: a home folder each, on loopback.

import Foundation
import Synchronization
import TestSupport
import Testing

/// Types commands on hosts; the first is called `a`, and its master runs.
///
/// They end with their test, whose suite needs the trait `.cleansUp`.
final class TestHosts: Sendable {
    private static let names = ["a", "b", "c", "d"]

    let folder = NSTemporaryDirectory() + "rota-hosts-\(UUID().uuidString.prefix(8))"
    private let binaries: String
    private let ports: [String: Int]
    private let members = Mutex<[String: TestChild]>([:])

    /// `settings`: Further lines for the first master.
    init(settings: String = "") async throws {
        binaries = try TestCluster.findBinaries().path
        ports = try Self.names.reduce(into: [:]) { $0[$1] = try TestPorts.take(4) }
        try Cleanup.add { await self.end() }
        try await must("rota-master init \(place("a")) && echo '\(settings)' >>etc/master.conf")
        try await start("master", on: "a")
    }

    /// The options that put a host's files into its home folder, and give it ports of its own.
    func place(_ host: String) -> String {
        "--name \(host) --address 127.0.0.1 --port \(port(of: host)) --config-folder etc "
            + "--data data"
    }

    /// The first of its four, where its master listens; its node's is the next.
    func port(of host: String) -> Int {
        guard let port = ports[host] else { preconditionFailure("hosts are called \(Self.names)") }
        return port
    }

    func join(_ host: String, as role: String = "node") async throws {
        let line = try await must("rota cluster invite --role \(role)")
        try await must("\(line) \(place(host))", on: host)
        try await start(role, on: host)
    }

    /// Starts a member, and waits until `curl` finds it ready by HTTPS.
    func start(_ role: String, on host: String) async throws {
        let words = role == "master" ? "serve" : "--session-term 3s --grace 0s"
        let member = try await launch(
            "exec rota-\(role) \(words) --config etc/\(role).conf 2>>\(role).log",
            on: host
        )
        members.withLock { $0["\(host) \(role)"] = member }
        let url = "https://127.0.0.1:\(port(of: host) + (role == "master" ? 0 : 1))/readyz"
        // If curl fails, `! cat` prints the member's log and keeps the exit status nonzero.
        let asked = try await type(
            "curl -fsS --retry 40 --retry-delay 1 --retry-all-errors "
                + "--cacert etc/authority.pem \(url) || ! cat \(role).log",
            on: host
        )
        try #require(asked.code == 0, "\(asked.out)")
    }

    func stop(_ role: String, on host: String, by signal: Int32 = SIGTERM) async throws {
        let member = members.withLock { $0.removeValue(forKey: "\(host) \(role)") }
        await (try #require(member)).end(by: signal)
    }

    /// By SIGTERM, so that nodes end their runners.
    private func end() async {
        let running = members.withLock { Array($0.values) }
        for member in running { member.signal(SIGTERM) }
        await eventually("the members end") {
            !running.contains(where: \.isRunning)
        }
        for member in running { await member.end(by: SIGKILL) }
        try? FileManager.default.removeItem(atPath: folder)
    }

    /// Types `line` into a shell in the home folder of `host`.
    func type(_ line: String, on host: String = "a") async throws -> TestChild.Output {
        let output = try await launch(line, on: host).wait()
        try Task.checkCancellation()
        return TestChild.Output(
            code: output.code,
            out: output.out.trimmingCharacters(in: .newlines),
            err: output.err.trimmingCharacters(in: .newlines)
        )
    }

    /// The output of a line that has to succeed.
    @discardableResult
    func must(_ line: String, on host: String = "a") async throws -> String {
        let output = try await type(line, on: host)
        try #require(output.code == 0, "\(line): \(output.out.suffix(3_000))\n\(output.err)")
        return output.out
    }

    private func launch(_ line: String, on host: String) async throws -> TestChild {
        let home = "\(folder)/\(host)"
        try FileManager.default.createDirectory(atPath: home, withIntermediateDirectories: true)
        return try await TestChild.start(
            ["/bin/bash", "-c", line],
            environment: ["PATH": "\(binaries):/usr/bin:/bin", "HOME": home],
            directory: home
        )
    }
}

// Hosts that are set up as people do it, by `init` and `join`: a home folder each, on loopback.

import Foundation
import Testing

/// Types commands on hosts; the first is called `a`, and its master runs.
final class TestHosts {
    let folder = NSTemporaryDirectory() + "rota-hosts-\(UUID().uuidString.prefix(8))"
    private let binaries: String
    private var ports: [String: Int] = [:]
    private var members: [String: Process] = [:]

    /// `settings`: Further lines for the first master.
    init(settings: String = "") throws {
        binaries = try TestCluster.findBinaries().path
        try must("rota-master init \(place("a")) && echo '\(settings)' >>etc/master.conf")
        try start("master", on: "a")
    }

    /// The options that put a host's files into its home folder, and give it ports of its own.
    func place(_ host: String) -> String {
        "--name \(host) --address 127.0.0.1 --port \(port(of: host)) --config-folder etc "
            + "--data data"
    }

    /// The first of its four, where its master listens; its node's is the next.
    func port(of host: String) -> Int {
        while true {
            if let port = ports[host] { return port }
            // Below those of other clusters, and of the kernel's own choice.
            let first = Int.random(in: 2_600..<4_500) * 4
            if (first..<first + 4).allSatisfy({ TestCluster.canBind($0, SOCK_STREAM) }) {
                ports[host] = first
            }
        }
    }

    func join(_ host: String, as role: String = "node") throws {
        let line = try must("rota cluster invite --role \(role)")
        try must("\(line) \(place(host))", on: host)
        try start(role, on: host)
    }

    /// Starts a member, and waits until `curl` finds it ready by HTTPS.
    func start(_ role: String, on host: String) throws {
        let words = role == "master" ? "serve" : "--session-term 3s --grace 0s"
        members["\(host) \(role)"] = try launch(
            "exec rota-\(role) \(words) --config etc/\(role).conf 2>>\(role).log",
            on: host
        )
        let url = "https://127.0.0.1:\(port(of: host) + (role == "master" ? 0 : 1))/readyz"
        let asked = try type(
            "curl -fsS --retry 40 --retry-delay 1 --retry-all-errors "
                + "--cacert etc/authority.pem \(url) || ! cat \(role).log",
            on: host
        )
        try #require(asked.code == 0, "\(asked.out)")
    }

    func stop(_ role: String, on host: String, by signal: Int32 = SIGTERM) {
        guard let process = members.removeValue(forKey: "\(host) \(role)") else { return }
        kill(process.processIdentifier, signal)
        process.waitUntilExit()
    }

    func end() {
        for process in members.values where process.isRunning { process.terminate() }
        for process in members.values { process.waitUntilExit() }
        try? FileManager.default.removeItem(atPath: folder)
    }

    /// Types `line` into a shell in the home folder of `host`.
    func type(_ line: String, on host: String = "a") throws -> TestCluster.Output {
        let process = try launch("{ \(line)\n} >.out 2>.err", on: host)
        process.waitUntilExit()
        let texts = try [".out", ".err"].map {
            try String(contentsOfFile: "\(folder)/\(host)/\($0)", encoding: .utf8)
                .trimmingCharacters(in: .newlines)
        }
        return TestCluster.Output(code: process.terminationStatus, out: texts[0], err: texts[1])
    }

    /// The output of a line that has to succeed.
    @discardableResult
    func must(_ line: String, on host: String = "a") throws -> String {
        let output = try type(line, on: host)
        try #require(output.code == 0, "\(line): \(output.out.suffix(3_000))\n\(output.err)")
        return output.out
    }

    private func launch(_ line: String, on host: String) throws -> Process {
        let home = "\(folder)/\(host)"
        try FileManager.default.createDirectory(atPath: home, withIntermediateDirectories: true)
        let process = Process()
        process.executableURL = URL(filePath: "/usr/bin/env")
        process.arguments = ["--default-signal", "--chdir", home, "bash", "-c", line]
        process.environment = ["PATH": "\(binaries):/usr/bin:/bin", "HOME": home]
        process.standardInput = FileHandle.nullDevice
        try process.run()
        return process
    }
}

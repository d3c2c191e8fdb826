// A real cluster for tests: the programs just built, on loopback, in a folder of its own.

import Foundation
import HTTPClient
import Synchronization
import TestSupport
import Testing

/// Starts, signals, crashes and stops real `rota-node` and `rota-master` processes.
///
/// It ends with its test, whose suite needs the trait `.cleansUp`.
final class TestCluster: Sendable {
    struct Member {
        let name: String
        var arguments: [String]
        let http: String
        var process: TestChild?
    }

    private struct State {
        var members: [String: Member] = [:]
        /// The members that run the programs of ``otherBuild``; ignored unless that is set.
        var old: Set<String>
    }

    typealias Output = TestChild.Output

    let folder: URL
    let binaries: URL
    private let term: String
    /// `{node}` in them stands for each node's name.
    private let nodeOptions: [String]
    private let store: ClusterStore
    private let state: Mutex<State>
    private let client = HTTPClient()

    init(
        nodes: Int = 3,
        masters: Int = 1,
        term: String = "3s",
        store: ClusterStore = .sqlite,
        nodeOptions: [String] = [],
        key: String? = nil,
        old: Set<String> = ["n2"]
    ) async throws {
        state = Mutex(State(old: old))
        self.store = store
        self.nodeOptions = nodeOptions
        binaries = try Self.findBinaries()
        folder = FileManager.default.temporaryDirectory
            .appending(path: "rota-test-\(UUID().uuidString.prefix(8))")
        self.term = term
        try Cleanup.add { await self.end() }
        try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
        try await startStore()
        let fresh = try await run("rota-master", ["key", "generate"])
        try write(key ?? fresh.out, to: "cluster.key")
        let token = try await run(
            "rota-master",
            [
                "token", "create", "--store-file", path("store.url"), "--name", "test",
                "--role", "admin", "--tenant", "*",
            ]
        )
        #expect(token.code == 0, "\(token.err)")
        try write(token.out, to: "token")
        for number in 1...masters { try await add("m\(number)", program: "rota-master") }
        for number in 1...nodes { try await add("n\(number)", program: "rota-node") }
    }

    var members: [String: Member] { state.withLock(\.members) }
    /// Only of a SQLite store.
    var storeURL: String { "sqlite://\(folder.path)/store.db" }
    var nodes: [String] { members.keys.filter { $0.hasPrefix("n") }.sorted() }
    var masters: [String] { members.keys.filter { $0.hasPrefix("m") }.sorted() }

    func path(_ name: String) -> String { folder.appending(path: name).path }

    func write(_ text: String, to name: String) throws {
        try Data(text.utf8).write(to: folder.appending(path: name))
        try FileManager.default.setAttributes(
            [.posixPermissions: 0o600],
            ofItemAtPath: path(name)
        )
    }

    func read(_ name: String) -> String {
        (try? String(contentsOf: folder.appending(path: name), encoding: .utf8)) ?? ""
    }

    /// A member's log, which must not be empty, so that a check for missing text means something.
    func log(of name: String) throws -> String {
        let text = read("\(name).log")
        try #require(!text.isEmpty, "\(name) has logged nothing")
        return text
    }

    // MARK: Members

    private func add(_ name: String, program: String) async throws {
        let http = try TestPorts.take()
        let gossip = try TestPorts.take()
        var arguments =
            program == "rota-master"
            ? ["serve"]
            : ["--session-term", term] + nodeOptions.map { $0.replacing("{node}", with: name) }
        arguments += [
            "--name", name, "--data", path(name), "--store-file", path("store.url"),
            "--listen", "127.0.0.1:\(http)", "--gossip", "127.0.0.1:\(gossip)",
            "--cluster-key-file", path("cluster.key"),
        ]
        if let first = members["m1"], let at = first.arguments.firstIndex(of: "--gossip") {
            arguments += ["--join", first.arguments[at + 1]]
        }
        let url = "http://127.0.0.1:\(http)"
        let member = Member(name: name, arguments: [program] + arguments, http: url)
        state.withLock { $0.members[name] = member }
        try await start(name)
    }

    /// Gives a member further options for its next start.
    func add(_ options: [String], to name: String) {
        state.withLock { $0.members[name]?.arguments += options }
    }

    /// Starts a member, and waits until it is ready.
    func start(_ name: String) async throws {
        try await launch(name)
        let url = "\(members[name]?.http ?? "")/readyz"
        let isReady = await eventually("\(name) is ready") {
            await Self.status(of: url, client) == 200
        }
        try #require(isReady, "\(read("\(name).log").suffix(2_000))")
    }

    /// Starts a member and does not wait for it.
    func launch(_ name: String) async throws {
        let member = try #require(members[name])
        let other = state.withLock { $0.old.contains(name) } ? Self.otherBuild : nil
        let program = (other ?? binaries).appending(path: member.arguments[0]).path
        // The shell appends the program's output to the log, whose path it gets as `$0`.
        let logging = ["/bin/sh", "-c", #"exec "$@" >>"$0" 2>&1"#, path("\(name).log")]
        let process = try await TestChild.start(logging + [program] + member.arguments.dropFirst())
        state.withLock { $0.members[name]?.process = process }
    }

    /// Makes the member run the current build instead of ``otherBuild`` from its next start on.
    func update(_ name: String) {
        state.withLock { _ = $0.old.remove(name) }
    }

    func signal(_ name: String, _ number: Int32) {
        members[name]?.process?.signal(number)
    }

    /// SIGKILL, as a crash would.
    func crash(_ name: String) async {
        await members[name]?.process?.end(by: SIGKILL)
    }

    /// SIGTERM, and the exit code.
    func stop(_ name: String) async -> Int32? {
        await members[name]?.process?.end(by: SIGTERM).code
    }

    /// The process that runs the tasks of a node, if it is there.
    func runner(of name: String) -> Int32? {
        let text = read("\(name)/runner/pid").trimmingCharacters(in: .whitespacesAndNewlines)
        guard let number = Int32(text), kill(number, 0) == 0 else { return nil }
        return number
    }

    private func endRunner(of name: String) async {
        runner(of: name).map { _ = kill($0, SIGKILL) }
        guard let cgroup = cgroup(of: name) else { return }
        // The tasks' processes outlive the runner, so they are killed through their cgroup.
        try? Data("1".utf8).write(to: URL(filePath: "\(cgroup)/cgroup.kill"))
        let deadline = Date(timeIntervalSinceNow: 5)
        // A cgroup can be removed only once its processes and its runs' cgroups are gone.
        while unsafe rmdir(cgroup) != 0, errno != ENOENT, Date() < deadline {
            for run in (try? FileManager.default.contentsOfDirectory(atPath: cgroup)) ?? [] {
                unsafe rmdir("\(cgroup)/\(run)")
            }
            try? await pace()
        }
    }

    /// The cgroup of a node's runs, where there are any.
    func cgroup(of name: String) -> String? {
        let text = read("\(name)/runner/cgroup").trimmingCharacters(in: .whitespacesAndNewlines)
        return text.isEmpty ? nil : text
    }

    /// Kills all of it and removes its folder; only a test that goes on afterwards need call it.
    func end() async {
        for name in members.keys { await crash(name) }
        for name in nodes { await endRunner(of: name) }
        if store != .sqlite { _ = try? await callStore(["remove", path("store")]) }
        try? FileManager.default.removeItem(at: folder)
    }

    // MARK: The store

    /// Starts the store's server, or starts it again where it was.
    func startStore() async throws {
        switch store {
        case .sqlite: try write(storeURL, to: "store.url")
        case .postgres, .etcd:
            let owner = "\(ProcessInfo.processInfo.processIdentifier)"
            // At the first start, `--while` makes the server end with this process.
            let words = members.isEmpty ? ["--while", owner] : []
            try write(await callStore(["start", path("store")] + words), to: "store.url")
        }
    }

    /// SIGKILL to the store's server, as a power cut would; a file has none.
    func killStore() async throws {
        guard store != .sqlite else { return }
        _ = try await callStore(["kill", path("store")])
    }

    private func callStore(_ words: [String]) async throws -> String {
        try await TestChild.output(of: [Repository.path("testnet/\(store.rawValue)")] + words)
    }

    // MARK: Programs

    /// Runs the command line against this cluster.
    func rota(_ arguments: String..., input: String? = nil) async throws -> Output {
        try await run("rota", arguments, input: input)
    }

    func run(_ program: String, _ arguments: [String], input: String? = nil) async throws -> Output
    {
        let environment = [
            "PATH": "/usr/bin:/bin", "HOME": folder.path, "ROTA_TOKEN_FILE": path("token"),
            "ROTA_URL": masters.compactMap { members[$0]?.http }.joined(separator: ","),
            "ROTA_TENANT": "default",
        ]
        let words = [binaries.appending(path: program).path] + arguments
        return try await TestChild.run(words, environment: environment, input: input)
    }

    // MARK: The machine

    /// Where another build's programs are, for clusters that are half upgraded.
    static let otherBuild = ProcessInfo.processInfo.environment["ROTA_OTHER_BUILD"]
        .map { URL(filePath: $0) }

    static func findBinaries() throws -> URL { try Repository.programs() }

    private static func status(of url: String, _ client: HTTPClient) async -> Int? {
        try? await client.send(HTTPCall(url: url)).status
    }
}

/// Where a test's cluster keeps what all share.
enum ClusterStore: String, CaseIterable {
    case sqlite
    case postgres
    case etcd
}

// Runs the command line in this process, against the master of a cluster.

import Documents
import Platform
import RotaCLI
import Synchronization
import TestSupport
import Testing
import Vocabulary

@testable import Master

/// An admin's `rota` command line, which talks to a real master.
final class TestCLI: Sendable {
    /// The exit code and the output of one command.
    struct Outcome {
        var code = ExitCode.done
        var output = ""
        var errors = ""

        var document: Value { (try? JSON.parse(Array(output.utf8))) ?? .null }
        /// Standard error, parsed as JSON.
        var failure: Value { (try? JSON.parse(Array(errors.utf8))) ?? .null }
    }

    struct State {
        var outcome = Outcome()
        var isTerminal = false
        /// What the next command reads from standard input.
        var input: [UInt8] = []
        /// What the editor does to the text that it is given.
        var edit: @Sendable (String) -> String = { $0 }
        /// Is done once, just before the next request that changes something.
        var interruption: (@Sendable () async -> Void)?
    }

    let cluster: MasterCluster
    let state = Mutex(State())
    private let environment: [String: String]
    private let http = HTTPTransport()

    init(at cluster: MasterCluster, zone: String = "UTC") async throws {
        self.cluster = cluster
        environment = [
            "HOME": cluster.folder, "TZ": zone,
            "ROTA_URL": "http://127.0.0.1:\(cluster.master.port)",
            "ROTA_TOKEN": try await cluster.token(tenant: "*", role: .admin),
        ]
    }

    /// Runs `work` with a command line that talks to a new master.
    static func with(
        _ store: TestStore = .sqlite,
        _ work: (TestCLI) async throws -> Void
    ) async throws {
        let cluster = try await MasterCluster(storeURL: store.freshURL())
        await #expect(throws: Never.self) { try await work(try await TestCLI(at: cluster)) }
        try await cluster.end()
    }

    /// Runs `line`, whose words are divided by blanks outside of single quotes.
    func rota(_ line: String) async -> Outcome {
        let words = line.matches(of: /(?:'[^']*'|[^ '])+/).map { String($0.0.filter { $0 != "'" }) }
        let machine = CommandEnvironment.thisMachine(transport: self)
        let world = CommandEnvironment(
            environment: environment,
            terminal: self,
            files: machine.files,
            clock: machine.clock,
            users: machine.users,
            transport: self
        )
        state.withLock { $0.outcome = Outcome() }
        let code = await RotaProgram.run(words, in: world)
        var outcome = state.withLock { $0.outcome }
        outcome.code = code
        return outcome
    }

    /// Runs a `line` that has to succeed.
    @discardableResult
    func done(_ line: String, at place: SourceLocation = #_sourceLocation) async -> Outcome {
        let outcome = await rota(line)
        #expect(outcome.code == .done, "\(line): \(outcome.errors)", sourceLocation: place)
        return outcome
    }
}

extension TestCLI: CommandTerminal {
    var width: Int? { 200 }

    func isTerminal(_ stream: Terminal.Stream) -> Bool {
        stream == .output && state.withLock { $0.isTerminal }
    }

    func write(_ bytes: [UInt8], to stream: Terminal.Stream) {
        let text = String(decoding: bytes, as: UTF8.self)
        state.withLock { state in
            if stream == .errors {
                state.outcome.errors += text
            } else {
                state.outcome.output += text
            }
        }
    }

    func read(limit: Int) -> [UInt8] { state.withLock { exchange(&$0.input, with: []) } }

    func readHidden() -> [UInt8] { read(limit: .max) }

    /// Acts as the user's editor, by applying `State.edit` to the file `arguments[0]`.
    func run(_ line: String, arguments: [String]) throws(SystemError) -> Int32 {
        let files = CommandEnvironment.thisMachine(transport: self).files
        let text = String(decoding: try files.read(arguments[0]), as: UTF8.self)
        try files.write(arguments[0], Array(state.withLock { $0.edit }(text).utf8), mode: 0o600)
        return 0
    }
}

extension TestCLI: APITransport {
    func send(_ call: APICall) async throws(APITransportError) -> ClientResponse {
        if call.method != "GET" { await state.withLock { $0.interruption.take() }?() }
        return try await http.send(call)
    }

    func stream(
        _ call: APICall,
        receive: @escaping @Sendable ([UInt8]) -> Void
    ) async throws(APITransportError) -> ClientResponse {
        try await http.stream(call, receive: receive)
    }
}

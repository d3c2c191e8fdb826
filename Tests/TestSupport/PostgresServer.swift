// A PostgreSQL server of this test process's own.

internal import Foundation
internal import Synchronization

/// The one server that all tests of a process share, each in a schema of its own.
///
/// It starts with the first test that asks for it, and goes when the process has gone, however it
/// ends: `testnet/postgres` sees to that. Where PostgreSQL is missing and cannot be installed,
/// those tests fail and say what to install.
package enum PostgresServer {
    private static let count = Atomic(0)
    private static let script = Repository.path("testnet/postgres")
    private static let started = Result {
        try TestChild.outputHoldingThread(of: [script, "start", folder(), "--while", "\(getpid())"])
    }

    /// Whether the URLs lead through PgBouncer, as `ROTA_TEST_POOLER` asks.
    package static let isPooled = ProcessInfo.processInfo.environment["ROTA_TEST_POOLER"] != nil

    /// The URL that bypasses any pooler; behind one, the server itself listens on 127.0.0.2.
    package static func direct(_ url: String) -> String {
        isPooled ? url.replacing("@127.0.0.1:", with: "@127.0.0.2:") : url
    }

    /// The server's URL, without a schema.
    package static func url() throws -> String { try started.get() }

    /// The server's URL with a schema that nobody has used.
    package static func freshURL() throws -> String {
        let number = count.wrappingAdd(1, ordering: .relaxed).newValue
        return try url() + "?schema=test_\(getpid())_\(number)"
    }

    /// A folder for a further server, which ``start(in:whileWeLive:)`` makes there.
    package static func folder() -> String {
        let number = count.wrappingAdd(1, ordering: .relaxed).newValue
        return FileManager.default.temporaryDirectory.path + "/rota-postgres-\(getpid())-\(number)"
    }

    /// Starts the server in `folder`; answers its URL.
    @discardableResult
    package static func start(in folder: String, whileWeLive: Bool = false) async throws -> String {
        let words = whileWeLive ? ["--while", "\(getpid())"] : []
        return try await run(["start", folder] + words)
    }

    /// Has `testnet/postgres` do one thing with a server.
    @discardableResult
    package static func run(_ words: [String]) async throws -> String {
        try await TestChild.output(of: [script] + words)
    }
}

// A real etcd for tests.

internal import Foundation
internal import Synchronization
internal import Testing

/// A private etcd for tests, by `testnet/etcd`; it ends with the test process, however that ends.
package final class EtcdServer: Sendable {
    private static let script = Repository.path("testnet/etcd")
    private static let prefixes = Atomic(0)
    private static let shared = Result {
        let folder = newFolder()
        let url = try TestChild.outputHoldingThread(of: wordsToStart(in: folder))
        return try EtcdServer(folder: folder, url: url)
    }

    package let folder: String
    package let endpoint: String

    /// Starts one; `flags` go to etcd.
    package convenience init(flags: [String] = []) async throws {
        let folder = Self.newFolder()
        let words = Self.wordsToStart(in: folder) + (flags.isEmpty ? [] : ["--"] + flags)
        try self.init(folder: folder, url: await TestChild.output(of: words))
    }

    private init(folder: String, url: String) throws {
        self.folder = folder
        let place = url.split(separator: "/").dropFirst().first
        endpoint = String(try #require(place, "testnet/etcd said: \(url)"))
    }

    /// The server shared by tests that do not disturb it; each uses its own key prefix.
    package static func share() throws -> EtcdServer { try shared.get() }

    /// Ends the server with SIGKILL, to simulate a power failure.
    package func kill() async throws { try await Self.run(["kill", folder]) }
    /// Restarts the server with the same data, on the same ports.
    package func start() async throws { try await Self.run(["start", folder]) }
    package func stop() async throws { try await Self.run(["stop", folder]) }

    /// The prefix of an empty store.
    package static func freshPrefix() -> String {
        "test/\(prefixes.wrappingAdd(1, ordering: .relaxed).newValue)"
    }

    @discardableResult
    package static func run(_ words: [String]) async throws -> String {
        try await TestChild.output(of: [script] + words)
    }

    private static func newFolder() -> String {
        FileManager.default.temporaryDirectory.path + "/etcd-" + UUID().uuidString
    }

    private static func wordsToStart(in folder: String) -> [String] {
        [script, "start", folder, "--while", "\(ProcessInfo.processInfo.processIdentifier)"]
    }
}

import EtcdStore
import Foundation
import LockLease
import Synchronization
import TestSupport
import Testing
import Vocabulary

/// A private etcd for tests, by `testnet/etcd`; it ends with the test process, however that ends.
final class EtcdServer: Sendable {
    private static let script = Repository.path("testnet/etcd")
    private static let prefixes = Atomic(0)
    private static let shared = Result {
        let folder = newFolder()
        let url = try TestChild.outputHoldingThread(of: wordsToStart(in: folder))
        return try EtcdServer(folder: folder, url: url)
    }

    let folder: String
    let endpoint: String

    /// Starts one; `flags` go to etcd.
    convenience init(flags: [String] = []) async throws {
        let folder = Self.newFolder()
        let words = Self.wordsToStart(in: folder) + (flags.isEmpty ? [] : ["--"] + flags)
        try self.init(folder: folder, url: await TestChild.output(of: words))
    }

    private init(folder: String, url: String) throws {
        self.folder = folder
        let place = url.split(separator: "/").dropFirst().first
        endpoint = String(try #require(place, "testnet/etcd said: \(url)"))
    }

    /// The one that tests share which do it no harm; each has a prefix of its own in it.
    static func share() throws -> EtcdServer { try shared.get() }

    /// SIGKILL: what a power cut leaves.
    func kill() async throws { try await Self.run(["kill", folder]) }
    /// The same data on the same ports.
    func start() async throws { try await Self.run(["start", folder]) }
    func stop() async throws { try await Self.run(["stop", folder]) }

    /// Settings for an empty store of its own.
    func settings() -> EtcdSettings {
        let number = Self.prefixes.wrappingAdd(1, ordering: .relaxed).newValue
        return EtcdSettings(endpoints: [endpoint], prefix: "test/\(number)")
    }

    @discardableResult
    static func run(_ words: [String]) async throws -> String {
        try await TestChild.output(of: [script] + words)
    }

    private static func newFolder() -> String {
        FileManager.default.temporaryDirectory.path + "/etcd-" + UUID().uuidString
    }

    private static func wordsToStart(in folder: String) -> [String] {
        [script, "start", folder, "--while", "\(ProcessInfo.processInfo.processIdentifier)"]
    }
}

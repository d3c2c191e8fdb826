import JobList
import Manifests
import Documents
import Foundation
import Gossip
import HTTPClient
import LockLease
import MemberAPI
import Membership
import Operations
import Platform
import Sealing
import StoreOpening
import Synchronization
import TestSupport
import Testing
import Vocabulary

@testable import Master

/// A master in this process, and members beside it that gossip but run no jobs.
final class MasterCluster: Sendable {
    let folder: String
    let store: any LeaseStore
    private let storeURL: String
    private let ring = KeyRing(first: .random())
    let client = HTTPClient()
    let master: Master
    private let running: Task<Void, Never>
    private let stop: AsyncStream<Void>.Continuation
    private let log = DaemonLog(name: "test", minimumLevel: .error)

    /// `storeURL`: `nil` for a file in its folder.
    init(
        _ api: APISettings = APISettings(),
        compat: Set<CompatName> = [],
        storeURL: String? = nil
    ) async throws {
        folder = NSTemporaryDirectory() + "rota-" + UUID().uuidString
        try FileStore.makeFolder(folder)
        self.storeURL = storeURL ?? "sqlite://\(folder)/store.db"
        store = try openStore(self.storeURL)
        var settings = MasterSettings(
            name: NodeName("m1"),
            dataFolder: folder + "/m1",
            storeURL: self.storeURL,
            keyRing: ring
        )
        settings.compat = compat
        let master = try await Master.make(settings, api: api, log: log)
        let (stopping, stop) = AsyncStream.makeStream(of: Void.self)
        self.master = master
        self.stop = stop
        running = Task { await master.run(until: stopping) }
        // The master commits its own record first, and a test's first edit must not race with that.
        try await requireEventually {
            try await master.context.replica.record(MemberDocument.key(of: NodeName("m1"))) != nil
        }
    }

    /// Opens a member that takes part in gossip once it is started.
    func openMember(_ name: String) async throws -> MemberServices {
        try await MemberServices.open(
            MemberServices.Plan(
                name: NodeName(name),
                role: .node,
                folder: "\(folder)/\(name)",
                storeURL: storeURL,
                keyRing: ring,
                gossip: "127.0.0.1:0",
                join: ["127.0.0.1:\(master.gossipPort)"],
                advertise: nil,
                httpAddress: "127.0.0.1:9"
            ),
            openStore: SharedStore.open,
            log: log
        ) { _ in }
    }

    /// The settings of a whole node of this cluster.
    func settings(ofNode name: String) -> MemberSettings {
        MemberSettings(
            name: NodeName(name),
            dataFolder: "\(folder)/\(name)",
            storeURL: storeURL,
            keyRing: ring
        )
    }

    func end() async throws {
        stop.finish()
        await running.value
        // A member that has left may still be closing its list, whose journal then vanishes.
        try? FileManager.default.removeItem(atPath: folder)
    }

    /// Sends a request with `token`, or else with the members' own token, and parses the response.
    func ask(
        _ method: String,
        _ path: String,
        _ body: Value? = nil,
        headers: [String: String] = [:],
        token: String? = nil
    ) async throws -> (status: Int, document: Value) {
        let answer = try await send(method, path, body, headers: headers, token: token)
        return (answer.status, (try? JSON.parse(answer.body)) ?? .null)
    }

    /// Like `ask`, but returns the response unparsed.
    func send(
        _ method: String,
        _ path: String,
        _ body: Value? = nil,
        headers: [String: String] = [:],
        token: String? = nil
    ) async throws -> HTTPClientResponse {
        var call = HTTPCall(method: method, url: "http://127.0.0.1:\(master.port)\(path)")
        call.timeout = nil
        call.headers = [
            (name: "Authorization", value: "Bearer \(token ?? GossipKeys(ring).memberToken)"),
            (name: "Content-Type", value: "application/json"),
        ]
        call.headers += headers.sorted { $0.key < $1.key }.map { (name: $0.key, value: $0.value) }
        if let body { call.body = JSON.bytes(body) }
        return try await client.send(call)
    }

    /// Like `ask`, but sends `text` verbatim as the body.
    func ask(
        _ method: String,
        _ path: String,
        text: String
    ) async throws -> (status: Int, document: Value) {
        var call = HTTPCall(method: method, url: "http://127.0.0.1:\(master.port)\(path)")
        call.timeout = nil
        call.headers = [
            (name: "Authorization", value: "Bearer \(GossipKeys(ring).memberToken)"),
            (name: "Content-Type", value: "application/json"),
        ]
        call.body = Array(text.utf8)
        let answer = try await client.send(call)
        return (answer.status, (try? JSON.parse(answer.body)) ?? .null)
    }

    /// Makes a job, which must not be there yet.
    @discardableResult
    func makeJob(
        _ name: String,
        _ spec: Value = ["shell": "true", "schedule": "0 3 * * *"],
        tenant: String = "default"
    ) async throws -> Value {
        let path = "/v1/jobs?tenant=\(tenant)"
        let answer = try await ask("POST", path, ["name": .string(name), "spec": spec])
        #expect(answer.status == 201, "\(answer.document)")
        return answer.document
    }

    /// The names of the jobs that a list at `path` has.
    func names(_ path: String = "/v1/jobs") async throws -> [String] {
        let items = try await ask("GET", path).document["items"]?.array
        return (items ?? []).compactMap { $0["name"]?.string }
    }

    /// What a watch of `path` tells before it waits: the present state.
    ///
    /// `until`: The text that ends the watch.
    func watch(
        _ path: String,
        token: String? = nil,
        until end: String = "bookmark"
    ) async throws -> [Value] {
        var call = HTTPCall(method: "GET", url: "http://127.0.0.1:\(master.port)\(path)")
        call.timeout = nil
        call.headers = [
            (name: "Authorization", value: "Bearer \(token ?? GossipKeys(ring).memberToken)")
        ]
        let text = Mutex<[UInt8]>([])
        let reader = Task { [client, call] in
            try await client.stream(call) { event in
                if case .chunk(let bytes) = event { text.withLock { $0 += bytes } }
            }
        }
        try await requireEventually {
            String(decoding: text.withLock { $0 }, as: UTF8.self).contains(end)
        }
        reader.cancel()
        _ = await reader.result
        return text.withLock { $0 }.split(separator: 0x0A).compactMap { try? JSON.parse(Array($0)) }
    }

    /// A token of somebody who belongs to `tenant`, known to the master.
    func token(tenant: String, role: Role) async throws -> String {
        let token = AccessToken.generate()
        let edit = TokenScope(name: "li", tenant: tenant, role: role).edit(for: token.digest)
        _ = try await store.commit([edit], id: RequestID(token.digest.description), author: "li")
        try await requireEventually {
            try await self.ask("GET", "/v1/jobs", token: token.text).status == 200
        }
        return token.text
    }

    /// What the master tells of the member called `name`.
    func snapshot(of name: String) async throws -> Value? {
        let (status, cluster) = try await ask("GET", "/v1/cluster/members")
        #expect(status == 200)
        return cluster["items"]?.array?.first { $0["name"] == .string(name) }
    }
}

extension MemberServices {
    /// Registers in the store and starts gossip, as every member does when it starts.
    func join() async {
        await keys.syncAtStart()
        await gossip.start()
    }
}

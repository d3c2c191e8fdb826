import HTTPClient
import LockLease
import MemberAPI
import Membership
import Platform
import Synchronization
import TestSupport
import Testing
import Vocabulary

@testable import Master
@testable import PeerNode

@Suite(.tags(.integration), .serialized)
struct `A scrape` {
    /// The values of a page's samples, by their names with labels.
    private func samples(_ page: String) -> [String: String] {
        let lines = page.split(separator: "\n").filter { !$0.hasPrefix("#") }
        let pairs = lines.map { $0.split(separator: " ").map(String.init) }
        return Dictionary(uniqueKeysWithValues: pairs.map { ($0[0], $0[1]) })
    }

    private func scrape(_ yard: ClusterYard, token: String?) async throws -> [String: String] {
        let answer = try await yard.send("GET", "/metrics", token: token)
        #expect(answer.status == 200)
        return samples(String(decoding: answer.body, as: UTF8.self))
    }

    private func troubles(_ samples: [String: String]) -> [String: String] {
        samples.filter { $0.key.hasPrefix("rota_troubles{") }
    }

    /// A yard whose store is behind a proxy.
    private func farYard() async throws -> (ClusterYard, ServerProxy) {
        let url = try PostgresServer.freshURL()
        let place = try #require(url.split(separator: "@").last?.split(separator: "/").first)
        let proxy = try ServerProxy(to: String(place))
        return (try await ClusterYard(storeURL: url.replacing(place, with: proxy.place)), proxy)
    }

    @Test func `counts troubles from zero, and back`() async throws {
        let yard = try await ClusterYard()
        let failed = #"rota_troubles{tenant="default",kind="failed"}"#
        let well = try await scrape(yard, token: nil)
        #expect(well["rota_store_up"] == "1" && well[failed] == "0")
        #expect(Set(troubles(well).values) == ["0"])
        let runs = try await TestRuns(yard)
        let jobs = [try await yard.make("load"), try await yard.make("report")]
        for job in jobs { try await runs.finish(try await runs.start(job), as: .failed) }
        let bad = troubles(try await scrape(yard, token: nil))
        #expect(bad.filter { $0.value != "0" } == [failed: "2"])
        for job in jobs { try await runs.finish(try await runs.start(job), as: .succeeded) }
        #expect(troubles(try await scrape(yard, token: nil)) == troubles(well))
        try await yard.end()
    }

    @Test func `names other tenants only to a role for the whole cluster`() async throws {
        let yard = try await ClusterYard()
        let runs = try await TestRuns(yard)
        try await yard.make("quiet", tenant: "mill")
        for tenant in ["shop", "bank"] {
            let job = try await yard.make("load", tenant: tenant)
            try await runs.finish(try await runs.start(job), as: .failed)
        }
        let shop = #"rota_troubles{tenant="shop",kind="failed"}"#
        let bank = #"rota_troubles{tenant="bank",kind="failed"}"#
        let all = try await scrape(yard, token: try await yard.token(tenant: "*", role: .reader))
        #expect(troubles(all).filter { $0.value != "0" } == [shop: "1", bank: "1"])
        #expect(all[#"rota_troubles{tenant="mill",kind="failed"}"#] == "0")
        let token = try await yard.token(tenant: "shop", role: .admin)
        let own = troubles(try await scrape(yard, token: token))
        #expect(own.filter { $0.value != "0" } == [shop: "1"])
        #expect(own.keys.allSatisfy { $0.contains(#"tenant="shop""#) })
        #expect(try await yard.send("GET", "/metrics?tenant=bank", token: token).status == 404)
        try await yard.end()
    }

    @Test func `of a master says that the store is silent, and counts nothing`() async throws {
        let (yard, proxy) = try await farYard()
        let token = try await yard.token(tenant: "*", role: .reader)
        #expect(try await scrape(yard, token: token)["rota_store_up"] == "1")
        proxy.isMute = true
        let silent = try await scrape(yard, token: token)
        #expect(silent["rota_store_up"] == "0" && troubles(silent).isEmpty)
        proxy.isMute = false
        proxy.cut()
        try await requireEventually {
            let back = try await scrape(yard, token: token)
            return back["rota_store_up"] == "1" && !troubles(back).isEmpty
        }
        try await yard.end()
    }

    @Test func `of a node says that the store is silent, and then that ends are late`() async throws
    {
        let (yard, proxy) = try await farYard()
        let node = try await Node.make(
            NodeSettings(yard.settings(ofNode: "n1")),
            log: DaemonLog(name: "test", minimumLevel: .error)
        )
        let runs = try await TestRuns(yard)
        let grant = try #require(try await runs.start(try await yard.make("load")).first)
        let well = samples(await NodeMetrics.text(of: node.context))
        #expect(well["rota_store_up"] == "1" && well["rota_ends_late"] == "0")
        #expect(well["rota_session_lost"] == "1", "it has not opened one")
        proxy.isMute = true
        let delivering = Task { await node.context.completions.run() }
        let end = Completion(
            run: grant.run,
            fence: grant.fence,
            state: .succeeded,
            exit: .code(0),
            ending: .unexplained,
            retryDelay: .zero
        )
        await node.context.completions.add(.init(session: runs.session, completion: end))
        #expect(samples(await NodeMetrics.text(of: node.context))["rota_store_up"] == "0")
        try await requireEventually {
            samples(await NodeMetrics.text(of: node.context))["rota_ends_late"] == "1"
        }
        proxy.isMute = false
        proxy.cut()
        delivering.cancel()
        await delivering.value
        node.server.stop()
        try await yard.end()
    }

    @Test func `leaves one question for each tenant with a store that hangs`() async throws {
        let probe = StoreProbe<Int>(timeout: .milliseconds(20))
        let gate = Gate()
        let asked = Mutex(0)
        let hanging: @Sendable () async -> Int = {
            asked.withLock { $0 += 1 }
            await gate.opened()
            return 1
        }
        for _ in 1...5 { #expect(await probe.result(about: "shop", hanging) == nil) }
        try await requireEventually { await probe.result(about: "bank") { 2 } == 2 }
        try await requireEventually { asked.withLock { $0 } > 0 }
        #expect(asked.withLock { $0 } == 1)
        gate.open()
        try await requireEventually { await probe.result(about: "shop") { 3 } == 3 }
    }
}

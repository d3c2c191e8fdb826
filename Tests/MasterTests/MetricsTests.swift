import HTTPClient
import JobIndex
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

    private func scrape(_ cluster: MasterCluster, token: String?) async throws -> [String: String] {
        let answer = try await cluster.send("GET", "/metrics", token: token)
        #expect(answer.status == 200)
        return samples(String(decoding: answer.body, as: UTF8.self))
    }

    private func troubles(_ samples: [String: String]) -> [String: String] {
        samples.filter { $0.key.hasPrefix("rota_troubles{") }
    }

    /// A cluster whose store is behind a proxy.
    private func clusterBehindProxy() async throws -> (MasterCluster, ServerProxy) {
        let url = try PostgresServer.freshURL()
        // This is the HOST:PORT of the URL.
        let place = try #require(url.split(separator: "@").last?.split(separator: "/").first)
        let proxy = try ServerProxy(to: String(place))
        return (try await MasterCluster(storeURL: url.replacing(place, with: proxy.place)), proxy)
    }

    @Test func `counts troubles from zero, and back`() async throws {
        let cluster = try await MasterCluster()
        let failed = #"rota_troubles{tenant="default",kind="failed"}"#
        let healthy = try await scrape(cluster, token: nil)
        #expect(healthy["rota_store_up"] == "1" && healthy[failed] == "0")
        #expect(Set(troubles(healthy).values) == ["0"])
        let runs = try await TestRuns(cluster)
        let jobs = [try await cluster.makeJob("load"), try await cluster.makeJob("report")]
        for job in jobs { try await runs.finish(try await runs.start(job), as: .failed) }
        let bad = troubles(try await scrape(cluster, token: nil))
        #expect(bad.filter { $0.value != "0" } == [failed: "2"])
        for job in jobs { try await runs.finish(try await runs.start(job), as: .succeeded) }
        #expect(troubles(try await scrape(cluster, token: nil)) == troubles(healthy))
        try await cluster.end()
    }

    @Test func `names other tenants only to a role for the whole cluster`() async throws {
        let cluster = try await MasterCluster()
        let runs = try await TestRuns(cluster)
        try await cluster.makeJob("quiet", tenant: "mill")
        for tenant in ["shop", "bank"] {
            let job = try await cluster.makeJob("load", tenant: tenant)
            try await runs.finish(try await runs.start(job), as: .failed)
        }
        let shop = #"rota_troubles{tenant="shop",kind="failed"}"#
        let bank = #"rota_troubles{tenant="bank",kind="failed"}"#
        let all = try await scrape(
            cluster,
            token: try await cluster.token(tenant: "*", role: .reader)
        )
        #expect(troubles(all).filter { $0.value != "0" } == [shop: "1", bank: "1"])
        #expect(all[#"rota_troubles{tenant="mill",kind="failed"}"#] == "0")
        let token = try await cluster.token(tenant: "shop", role: .admin)
        let own = troubles(try await scrape(cluster, token: token))
        #expect(own.filter { $0.value != "0" } == [shop: "1"])
        #expect(own.keys.allSatisfy { $0.contains(#"tenant="shop""#) })
        #expect(try await cluster.send("GET", "/metrics?tenant=bank", token: token).status == 404)
        try await cluster.end()
    }

    /// The samples of the jobs' metrics, without `rota_job_`, the tenant's label and quotes.
    private func jobs(
        _ cluster: MasterCluster,
        _ query: String = "",
        token: String? = nil
    ) async throws -> [String: String] {
        var page: [String: String] = [:]
        // A busy machine may leave them out of a scrape.
        try await requireEventually {
            page = samples(try await cluster.send("GET", "/metrics" + query, token: token).text)
            return page["rota_jobs_omitted"] == "0"
        }
        return page.reduce(into: [:]) { found, sample in
            guard sample.key.hasPrefix("rota_job_") else { return }
            let name = sample.key.dropFirst("rota_job_".count).replacing(
                /tenant="default",|job=|"/,
                with: ""
            )
            found[String(name)] = sample.value
        }
    }

    @Test func `follows a job from no run over a success to a failure`() async throws {
        let cluster = try await MasterCluster()
        let runs = try await TestRuns(cluster)
        let job = try await cluster.makeJob("load")
        try await cluster.makeJob("manual", ["shell": "true"])
        let (success, next) = (
            "last_success_timestamp_seconds{load}", "next_timestamp_seconds{load}"
        )
        let new = try await jobs(cluster)
        #expect(Set(new.keys) == [success, next] && new[success] == "0")
        let due = try #require(new[next].flatMap { Int64($0) })
        // The job's default schedule is 03:00 UTC every day.
        #expect(due % 86_400 == 3 * 3_600 && due > SystemClock.wall.unixSeconds - 60)

        let first = try await runs.start(job)
        try await runs.finish(first, as: .succeeded)
        let record = try #require(try await cluster.store.run(first[0].run))
        let end = try #require(record.finishedAt)
        let good = try await jobs(cluster)
        #expect(good[success] == "\(end.unixSeconds)")
        #expect(good["last_outcome{load,outcome=succeeded}"] == "1")
        let seconds = record.claimedAt.duration(to: end) / .seconds(1)
        #expect(good["last_duration_seconds{load}"].flatMap { Double($0) } == seconds)

        try await runs.finish(try await runs.start(job), as: .failed)
        let bad = try await jobs(cluster)
        #expect(bad[success] == good[success])
        #expect(bad.keys.filter { $0.contains("outcome") } == ["last_outcome{load,outcome=failed}"])
        let (uid, now) = (record.key.job, SystemClock.wall)
        // A new reader, as after a restart, finds the same last success in the store.
        let restarted = try await LastRuns(store: cluster.store).successes(of: [uid], at: now)
        #expect(restarted == [uid: end])

        #expect(try await cluster.send("POST", "/v1/jobs/load:pause").status == 200)
        #expect(try await jobs(cluster)[next] == nil)
        try await cluster.end()
    }

    @Test func `counts a success only when all shards have succeeded`() async throws {
        let cluster = try await MasterCluster()
        let runs = try await TestRuns(cluster)
        try await cluster.makeJob("load", ["shell": "true", "schedule": "0 3 * * *", "shards": 2])
        let success = "last_success_timestamp_seconds{load}"
        // The first shard succeeds in both rounds; `second` is the outcome of the other.
        for second in [RunState.failed, .succeeded] {
            #expect(try await cluster.send("POST", "/v1/jobs/load/runs").status < 300)
            var shards: [Grant] = []
            try await requireEventually {
                shards += try await runs.claimDue()
                return shards.count == 2
            }
            try await runs.finish([shards[0]], as: .succeeded)
            #expect(try await jobs(cluster)[success] == "0")
            try await runs.finish([shards[1]], as: second)
            let ended = try await jobs(cluster)
            #expect(ended["last_outcome{load,outcome=\(second)}"] == "1")
            #expect((ended[success] != "0") == (second == .succeeded))
        }
        try await cluster.end()
    }

    @Test func `follows an outcome that a person has marked`() async throws {
        let cluster = try await MasterCluster()
        let runs = try await TestRuns(cluster)
        let grants = try await runs.start(try await cluster.makeJob("load"))
        try await runs.finish(grants, as: .failed)
        let success = "last_success_timestamp_seconds{load}"
        #expect(try await jobs(cluster)[success] == "0")
        let path = "/v1/runs/\(grants[0].run):mark"
        #expect(try await cluster.send("POST", path, ["state": "skipped"]).status == 201)
        let marked = try await jobs(cluster)
        // The outcome `skipped` counts as a success.
        #expect(marked["last_outcome{load,outcome=skipped}"] == "1" && marked[success] != "0")
        try await cluster.end()
    }

    @Test func `has a next time that moves on`() async throws {
        let cluster = try await MasterCluster()
        try await cluster.makeJob("tick", ["shell": "true", "schedule": "@every 1s"])
        let next = "next_timestamp_seconds{tick}"
        let first = try #require(try await jobs(cluster)[next])
        try await requireEventually { try await (jobs(cluster)[next] ?? "") > first }
        try await cluster.end()
    }

    @Test func `has only the jobs that the token may see and the filter selects`() async throws {
        let cluster = try await MasterCluster()
        for (tenant, name) in [("shop", "load"), ("shop", "mail"), ("bank", "load")] {
            try await cluster.makeJob(name, tenant: tenant)
        }
        // Returns each job as "tenant,name".
        func names(_ query: String, _ token: String? = nil) async throws -> [String] {
            try await jobs(cluster, query, token: token).keys.filter { $0.hasPrefix("next") }
                .map { String($0.drop { $0 != "=" }.dropFirst().dropLast()) }.sorted()
        }
        let shop = try await cluster.token(tenant: "shop", role: .reader)
        #expect(try await names("") == ["bank,load", "shop,load", "shop,mail"])
        #expect(try await names("?filter=name:lo") == ["bank,load", "shop,load"])
        #expect(try await names("?tenant=bank") == ["bank,load"])
        #expect(try await names("", shop) == ["shop,load", "shop,mail"])
        #expect(try await names("?filter=name:lo", shop) == ["shop,load"])
        #expect(try await cluster.send("GET", "/metrics?filter=colour:red").status == 400)
        try await cluster.end()
    }

    @Test func `with too many jobs gives each tenant its turn, and counts the rest`() async throws {
        let cluster = try await MasterCluster()
        for number in 10..<30 { try await cluster.makeJob("j\(number)", tenant: "big") }
        try await cluster.makeJob("only", tenant: "small")
        let all = try await cluster.master.context.jobs(in: nil, within: .all)
        for seed in 0..<UInt64(20) {
            var (sample, chance) = (JobSample(limit: 4), SeededGenerator(seed: seed))
            for job in all.shuffled(using: &chance) { sample.add(job) }
            // In any order of adding, the tenants take turns, each with its jobs by name.
            #expect(sample.jobs.map(\.key.name) == ["j10", "j11", "j12", "only"], "seed \(seed)")
            // Of 21 jobs, 4 are in the sample.
            #expect(sample.omitted == 17)
        }
        try await cluster.end()
    }

    @Test func `of a master reports an unresponsive store, and omits its counts`() async throws {
        let (cluster, proxy) = try await clusterBehindProxy()
        let token = try await cluster.token(tenant: "*", role: .reader)
        #expect(try await scrape(cluster, token: token)["rota_store_up"] == "1")
        proxy.isMute = true
        let silent = try await scrape(cluster, token: token)
        #expect(silent["rota_store_up"] == "0" && troubles(silent).isEmpty)
        #expect(silent["rota_jobs_omitted"] == nil)
        proxy.isMute = false
        proxy.cut()  // This ends the connections that hang, so that the master opens new ones.
        try await requireEventually {
            let back = try await scrape(cluster, token: token)
            return back["rota_store_up"] == "1" && !troubles(back).isEmpty
        }
        try await cluster.end()
    }

    @Test func `of a node says that the store is silent, and then that ends are late`() async throws
    {
        let (cluster, proxy) = try await clusterBehindProxy()
        let node = try await Node.make(
            NodeSettings(cluster.settings(ofNode: "n1")),
            log: DaemonLog(name: "test", minimumLevel: .error)
        )
        let runs = try await TestRuns(cluster)
        let grant = try #require(try await runs.start(try await cluster.makeJob("load")).first)
        let healthy = samples(await NodeMetrics.text(of: node.context))
        #expect(healthy["rota_store_up"] == "1" && healthy["rota_ends_late"] == "0")
        #expect(healthy["rota_session_lost"] == "1", "it has not opened one")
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
        try await cluster.end()
    }

    @Test func `keeps at most one query per tenant open while the store hangs`() async throws {
        let probe = StoreProbe<Int>(timeout: .milliseconds(20))
        let gate = Gate()
        let asked = Mutex(0)
        let hanging: @Sendable () async -> Int = {
            asked.withLock { $0 += 1 }
            await gate.opened()
            return 1
        }
        // All five time out on one query. A later query shows by its own number that it has run.
        for _ in 1...5 { #expect(await probe.result(about: "shop", hanging) == nil) }
        try await requireEventually { await probe.result(about: "bank") { 2 } == 2 }
        try await requireEventually { asked.withLock { $0 } > 0 }
        #expect(asked.withLock { $0 } == 1)
        gate.open()
        try await requireEventually { await probe.result(about: "shop") { 3 } == 3 }
    }
}

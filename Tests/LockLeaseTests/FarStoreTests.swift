// Flows at a store that is some milliseconds away, as it is in every real fleet.

import Postgres
import TestSupport
import Testing
import Vocabulary

@testable import EtcdStore
@testable import LockLease
@testable import PostgresStore

@Suite(.tags(.integration)) struct FarStoreTests {
    private static let servers = BackEnd.real.filter { $0 != .sqlite }

    /// One store as two processes see it, 5 ms away from both.
    private func remoteFixture(_ backEnd: BackEnd) throws -> StoreFixture {
        try StoreFixture { clock in
            // The only other server is etcd. Each is reached through a proxy that adds the delay.
            guard backEnd == .postgres else {
                var settings = try EtcdServer.share().settings()
                let relay = try ServerProxy(to: settings.endpoints[0], roundTrip: .milliseconds(5))
                settings.endpoints = [relay.place]
                settings.clock = { clock.now }
                settings.callTimeout = .seconds(60)
                return StorePair(
                    store: EtcdLeaseStore(settings),
                    other: EtcdLeaseStore(settings),
                    holding: relay
                )
            }
            let near = try PostgresServer.freshURL()
            let place = try #require(near.split(separator: "@").last?.split(separator: "/").first)
            let relay = try ServerProxy(to: String(place), roundTrip: .milliseconds(5))
            let url = near.replacing(place, with: relay.place)
            var settings = PostgresStoreSettings()
            settings.clock = { clock.now }
            settings.callTimeout = .seconds(60)
            settings.lockTimeout = .seconds(60)
            return StorePair(
                store: try PostgresLeaseStore(url: url, settings: settings),
                other: try PostgresLeaseStore(url: url, settings: settings),
                holding: relay
            )
        }
    }

    @Test(arguments: servers)
    func `racing claimants start each follower once, and never overfill their pool`(
        _ backEnd: BackEnd
    ) async throws {
        let chains = 0..<6
        let minutes: ClosedRange<Int64> = 1...3
        var specs: [String: Value] = [:]
        for chain in chains {
            specs["a\(chain)"] = ["schedule": "* * * * *", "overlap": "allow"]
            specs["b\(chain)"] = ["after": .string("a\(chain)"), "overlap": "allow", "pool": "db"]
        }
        let flows = try await FlowFixture(on: remoteFixture(backEnd), specs)
        let fixture = flows.fixture
        let pool = ObjectKey(tenant: "default", kind: .pool, name: "db")
        try await fixture.store.post([PoolLimit.write(2, for: pool)])
        fixture.advance(to: 60 * minutes.upperBound)
        let started = Starts()
        let total = chains.count * minutes.count
        try await withThrowingDiscardingTaskGroup { group in
            for chain in chains {
                // One task for each chain claims and ends the runs of its first job.
                let store = chain.isMultiple(of: 2) ? fixture.store : fixture.other
                let job = try #require(flows.jobs["a\(chain)"])
                group.addTask {
                    for minute in minutes {
                        let item = fixture.item(job, from: minute * 60 - 60, runs: [minute * 60])
                        let won = try await store.claim(
                            flows.session,
                            id: fixture.request(),
                            items: [item]
                        )
                        try await flows.end([won[0].grant()], by: store)
                    }
                }
            }
            // Meanwhile three claimants race for the followers, whose pool has two slots.
            for store in [fixture.store, fixture.other, fixture.other] {
                group.addTask {
                    while await started.keys.count < total {
                        let grants = try await claimDue(by: store, in: flows)
                        await started.add(grants)
                        var open = RunFilter()
                        open.states = [.open]
                        let running = try await store.runs(open).count { $0.cause == .after }
                        #expect(running <= 2)
                        if !grants.isEmpty { try await flows.end(grants, by: store) }
                    }
                }
            }
        }
        let keys = await started.keys
        #expect(keys.count == total && Set(keys).count == total)
        #expect(try await flows.dueJobs().isEmpty)
    }

    private func claimDue(by store: any LeaseStore, in flows: FlowFixture) async throws -> [Grant] {
        let items = try await store.dueStarts(perJob: 100).map {
            flows.fixture.item(try #require(flows.jobs[$0.name.name]), $0)
        }
        return try await store.claim(flows.session, id: flows.fixture.request(), items: items)
            .flatMap(\.grants)
    }
}

private actor Starts {
    private(set) var keys: [RunKey] = []

    func add(_ grants: [Grant]) { keys += grants.map(\.key) }
}

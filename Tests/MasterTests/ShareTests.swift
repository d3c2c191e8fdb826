import HTTPService
import Manifests
import Membership
import TestSupport
import Testing
import Vocabulary

@testable import Master
@testable import MemberAPI

/// A master's router with 16 places for requests: 8 for a tenant and 4 for a caller.
private struct SmallMaster {
    let cluster: MasterCluster
    private let shares = ConnectionShares(connections: 64)
    private let router: Router
    /// They stand for requests that are under way.
    var held: [ConnectionShares.Slot] = []

    init() async throws {
        cluster = try await MasterCluster(compat: [.dkron, .ping])
        router = MasterAPI.router(cluster.master.context, shares: shares)
    }

    mutating func useUpShare(of party: ShareParty) {
        while let place = try? shares.acquire(.request, for: party) { held.append(place) }
    }

    func status(_ path: String, _ method: String = "GET", from address: String = "a") async -> Int {
        await router.respond(HTTPRequest(method: method, path: path, peer: address)).status
    }
}

@Suite(.tags(.integration))
struct `A master's per-caller limits` {
    private static let uuids = [
        "shop": "5bf66975-d4c7-4bf5-bcc8-b8d8a82ea278",
        "bank": "0c1d2e3f-1111-4222-8333-444455556666",
    ]

    @Test func `count calls of compatible endpoints and pings for their tenant`() async throws {
        var master = try await SmallMaster()
        var paths: [String: [String]] = [:]
        for (tenant, uuid) in Self.uuids {
            try await master.cluster.makeJob(
                "beat",
                ["ping": ["uuid": .string(uuid)]],
                tenant: tenant
            )
            let key = try await master.cluster.token(tenant: tenant, role: .operator)
            paths[tenant] = ["/compat/dkron/\(key)/v1/jobs", "/ping/\(key)/beat", "/ping/\(uuid)"]
        }
        // These callers together use up the share of the tenant `shop`.
        for name in ["a", "b", "c", "d"] {
            let caller = Principal(name: name, tenant: "shop", role: .reader)
            master.useUpShare(of: .caller(caller, tenant: "shop"))
        }
        for path in try #require(paths["shop"]) { #expect(await master.status(path) == 429) }
        // The nine requests exceed a tenant's eight places, so each must have given its place back.
        for path in try #require(paths["bank"]) {
            for _ in 0..<3 { #expect(await master.status(path) == 200) }
        }
        master.held = []
        for path in try #require(paths["shop"]) { #expect(await master.status(path) == 200) }
        try await master.cluster.end()
    }

    @Test func `refuse a flood of one job's pings, and take those of the next`() async throws {
        var master = try await SmallMaster()
        for (name, uuid) in Self.uuids {
            try await master.cluster.makeJob(name, ["ping": ["uuid": .string(uuid)]], tenant: "lab")
        }
        master.useUpShare(of: .pings(job: ObjectKey(tenant: "lab", kind: .job, name: "shop")))
        for (name, uuid) in Self.uuids {
            #expect(await master.status("/ping/\(uuid)") == (name == "shop" ? 429 : 200))
        }
        try await master.cluster.end()
    }

    @Test func `count callers without a token by their address`() async throws {
        var master = try await SmallMaster()
        master.useUpShare(of: .anonymous(address: "a"))
        let ping = "/ping/00000000-0000-4000-8000-000000000000"
        for (path, status) in [("/sign-in", 200), ("/", 303), (ping, 404)] {
            #expect(await master.status(path) == 429, "\(path)")
            #expect(await master.status(path, from: "b") == status, "\(path)")
        }
        for path in ["/v1/sessions", "/v1/messages/1/receipts/2", "/v1/cluster/members:join"] {
            #expect(await master.status(path, "POST") == 429, "\(path)")
        }
        try await master.cluster.end()
    }

    @Test func `still serve probes, console files and tokens in an anonymous flood`() async throws {
        var master = try await SmallMaster()
        let key = try await master.cluster.token(tenant: "bank", role: .reader)
        for address in 0..<20 { master.useUpShare(of: .anonymous(address: "\(address)")) }
        // All callers without a token together have the share of one tenant.
        #expect(master.held.count == 8)
        #expect(await master.status("/sign-in") == 429)
        let paths = [
            "/healthz", "/readyz", "/version", "/console/0/views/main.js",
            "/compat/dkron/\(key)/v1/jobs",
        ]
        for path in paths { #expect(await master.status(path) == 200, "\(path)") }
        // Probes have a share of their own, which is limited too.
        master.useUpShare(of: .probe(address: "a"))
        #expect(await master.status("/readyz") == 429)
        try await master.cluster.end()
    }
}

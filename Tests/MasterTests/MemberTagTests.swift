import HTTPClient
import Membership
import TestSupport
import Testing
import Vocabulary

@testable import Master

@Suite(.tags(.integration))
struct `The tags of members` {
    @Test func `name other tenants in no answer`() async throws {
        let cluster = try await MasterCluster(compat: [.dkron])
        // A master has no workers; its tags stand for those of a node that serves `/v1/leader`.
        await cluster.master.context.gossip.setTags([
            "app.bank:pay": "3", "app.shop:cart": "1", "rota.tenants": "bank,shop",
        ])
        let reader = try await cluster.token(tenant: "shop", role: .reader)
        for path in [
            "/v1/nodes", "/v1/cluster/members", "/compat/dkron/v1/members",
            "/compat/dkron/v1/leader",
        ] {
            try await requireEventually {
                try await cluster.send("GET", path).text.contains("app.bank:pay")
            }
            let text = try await cluster.send("GET", path, token: reader).text
            #expect(text.contains(#"{"app.shop:cart":"1","rota.tenants":"shop"}"#), "\(path)")
            #expect(!text.contains("bank"), "\(path)")
        }
        try await cluster.end()
    }
}

import LockLease
import TestSupport
import Testing
import Vocabulary

@Suite(.tags(.integration)) struct `A run whose node is gone` {
    @Test(
        arguments: [
            (["shell": "true"], "node-silent"),
            (["worker": ["app": "billing", "handler": "close"]], "handler-silent"),
        ] as [(Value, String)]
    )
    func `is unconfirmed before its takeover and after`(spec: Value, cause: String) async throws {
        let cluster = try await MasterCluster()
        let job = try await cluster.ask("POST", "/v1/jobs", ["name": "a", "spec": spec]).document
        let runs = try await TestRuns(cluster)
        // For comparison, an end that the node has reported is not unconfirmed.
        let reported = try #require(await runs.start(job).first)
        try await runs.finish([reported], as: .killed)
        let over = try await cluster.ask("GET", "/v1/runs/\(reported.run)").document
        #expect(over["unconfirmed"] == .null)

        // The second run is still open when its node's session expires.
        let path = "/v1/runs/" + (try #require(await runs.start(job).first)).run.text
        let beat = try await cluster.store.renew(runs.session).beat
        try #require(await cluster.store.expire(runs.session, observed: beat))
        let ordered = try await cluster.ask("POST", path + ":kill", [:]).document
        #expect(ordered["finished"] == .null)
        #expect(ordered["unconfirmed"]?["cause"] == .string(cause))

        // A new session takes over, and closes the run as lost. `TestRuns` calls its node n9.
        let heir = try await TestRuns(cluster).session
        _ = try await cluster.store.takeOver(runs.session, by: heir, limit: 10)
        let closed = try await cluster.ask("GET", path).document
        #expect(closed["reason"] == "node n9 was lost")
        #expect(closed["reason_coded"]?["code"] == "node-lost")
        #expect(closed["reason_coded"]?["values"] == ["node": "n9"])
        #expect(closed["unconfirmed"]?["cause"] == .string(cause))
        #expect(closed["unconfirmed"]?.text("hint").isEmpty == false)
        try await cluster.end()
    }
}

import LockLease
import Manifests
import Membership
import Testing
import Vocabulary

@testable import Master

@Suite struct `The forms of XXL-JOB` {
    @Test func `do not count the jobs of workers`() async throws {
        let yard = try await ClusterYard(compat: [.xxlJob])
        for name in ["a", "b", "c"] {
            try await yard.make(name, ["worker": ["app": "shop", "handler": "close"]])
            let key = ObjectKey(tenant: "default", kind: .job, name: name)
            let record = try #require(try await yard.store.object(key))
            let padding = [UInt8](repeating: 0x20, count: Limits.unpagedJobsBytes / 3)
            let gate = JobGate(try JobDocument.decodeBody(record.body))
            let edit = ObjectEdit(
                key: key,
                expecting: .any,
                uid: record.uid,
                change: .put(body: record.body + padding, gate: gate)
            )
            _ = try await yard.store.commit([edit], id: RequestID(name), author: "li", posting: [])
        }
        try await yard.make("sweep", ["executor": ["app": "shop", "handler": "sweep", "id": 7]])
        let token = try await yard.token(tenant: "default", role: .operator)
        let answer = try await yard.ask("POST", "/compat/xxl-job/\(token)/jobinfo/pageList")
        #expect(answer.document["recordsTotal"] == 1, "\(answer.document)")
        try await yard.end()
    }
}

import LockLease
import Testing
import Vocabulary

@testable import Operations

@Suite struct `A master whose list is behind` {
    @Test func `refuses none of many callers while other masters commit`() async throws {
        let shop = try Workshop()
        let first = try await shop.make("first")
        try await withThrowingDiscardingTaskGroup { group in
            for number in 0..<30 {
                group.addTask {
                    let key = ObjectKey(tenant: "acme", kind: .job, name: "job-\(number)")
                    let edit = Editor.put(try Editor.decode(first), as: key, expecting: .absent)
                    _ = try await shop.store.commit([edit], id: .random, author: "m2", posting: [])
                    let jobs = try await shop.operations.jobs(in: "acme") { _ in true }
                    #expect(jobs.contains { $0.record.key == key })
                }
            }
        }
    }
}

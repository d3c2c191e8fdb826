import StoreFixtures
import LockLease
import Manifests
import Testing
import Vocabulary

@testable import Operations

@Suite struct `The original document of a job from another scheduler` {
    private let shop: ServiceFixture
    private let key = Caller.editor.job("pay")
    private var operations: Operations { shop.operations }

    init() throws { shop = try ServiceFixture() }

    private func adopt(_ document: Value) async throws {
        _ = try await operations.foreignJobs.putForeignJob(
            "pay",
            ["shell": "true"],
            original: document,
            as: .editor
        )
    }

    private func document() async throws -> Value? {
        try await operations.foreignJobs.originals(of: [key])[0]?.document
    }

    @Test(arguments: ["its own endpoint", "Rota's API", "pruning"])
    func `survives an edit, and is removed when the job is deleted`(way: String) async throws {
        try await adopt(["owner": "li"])
        let edit: Value = ["kind": "job", "name": "pay", "spec": ["shell": "date"]]
        _ = try await operations.manifests.apply([edit], as: .editor)
        #expect(try await document() == ["owner": "li"])
        if way == "Rota's API" {
            _ = try await operations.jobs.remove("pay", expecting: .anything, as: .editor)
        } else if way == "pruning" {
            let other = edit.with(["name": "other"])
            _ = try await operations.manifests.apply([other], pruning: [.job], as: .editor)
        } else {
            try await operations.foreignJobs.removeForeignJob(
                try await operations.editor.record(key),
                as: .editor
            )
        }
        #expect(try await document() == Value?.none)
    }

    @Test(arguments: [Value?.none, .some(["owner": "ada"])])
    func `is not inherited from a job that an older release has deleted`(own: Value?) async throws {
        // The earlier job called `pay` is gone, but its original was left in the store.
        let left = #"{"document":{"owner":"li"},"spec":{}}"#
        try await shop.store.post([.put(Editor.originKey(key), Array(left.utf8))])
        if let own { try await adopt(own) } else { try await shop.makeJob("pay") }
        #expect(try await document() == own)
    }
}

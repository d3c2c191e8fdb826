import Documents
import LockLease
import Manifests
import Testing
import Vocabulary

@testable import Operations

@Suite struct `An object that others may name` {
    private let fixture: ServiceFixture
    private var operations: Operations { fixture.operations }

    init() throws { fixture = try ServiceFixture() }

    @Test func `is not deleted if it is a pool that a job starts using during the deletion`()
        async throws
    {
        _ = try await operations.manifests.apply(
            [["kind": "pool", "name": "db", "spec": ["limit": 1]]],
            as: .editor
        )
        let pool = try await operations.editor.record(
            ObjectKey(tenant: "acme", kind: .pool, name: "db")
        )
        let deletion = Editor.delete(pool, expecting: .version(pool.version))
        let job: Value = ["name": "late", "spec": ["shell": "true", "pool": "db"]]
        let problem = await #expect(throws: Problem.self) {
            // The commit creates a job in the pool and reports a conflict; the retry finds the job.
            try await operations.editor.linking([deletion], in: "acme") { _, _ in
                _ = try await operations.manifests.apply([job], as: .editor)
                throw Problem.concurrentChange
            }
        }
        #expect(problem?.detail == "The job late uses the pool db. Nothing was deleted.")
    }

    @Test func `is only warned of if today's rules refuse it, and it stays as it is`() async throws
    {
        let spec: Value = [
            "type": "http", "url": "file:/etc/rota/secrets/u", "headers": ["Host": "{{to}}"],
        ]
        let key = ObjectKey(tenant: "acme", kind: .channel, name: "old")
        // Store the channel directly, since validation refuses a `Host` header with a variable.
        let edit = ObjectEdit(
            key: key,
            expecting: .absent,
            uid: Editor.newUID(),
            change: .put(body: JSON.bytes(["spec": spec]), policy: nil)
        )
        _ = try await operations.editor.change([edit], as: .editor, .once)
        let manifest: Value = ["kind": "channel", "name": "old", "spec": spec]
        let step = try #require(
            await operations.manifests.apply([manifest], as: .editor).steps.first
        )
        #expect(step.action == .unchanged)
        #expect(step.warnings.first?.text.hasPrefix("headers: a message could choose") == true)
        // Any change to the channel, even of another field, is refused because of that header.
        await #expect(throws: Problem.self) {
            try await operations.manifests.apply(
                [manifest.with(["spec": spec.with(["rate": 5])])],
                as: .editor
            )
        }
    }
}

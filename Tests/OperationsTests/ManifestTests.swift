import StoreFixtures
import LockLease
import Manifests
import Operations
import Testing
import Vocabulary

@Suite struct `Manifests that are applied` {
    private let calendar: Value = [
        "kind": "calendar", "name": "days", "spec": ["include": ["2026-01-01"]],
    ]

    private func job(_ name: String, _ more: [String: Value] = [:]) -> Value {
        let spec: [String: Value] = ["shell": "true", "schedule": "0 3 * * *"]
        return ["name": .string(name), "spec": .object(spec.merging(more) { $1 })]
    }

    private func actions(_ applied: AppliedManifests) -> [String] {
        applied.steps.map { "\($0.name): \($0.action)" }
    }

    @Test func `are one revision, in any order`() async throws {
        let fixture = try ServiceFixture()
        let manifests = [job("a", ["calendar": ["except": ["days"]]]), calendar]
        let before = await fixture.store.pulse().head.revision
        let tried = try await fixture.operations.manifests.apply(manifests, as: .editor, .dryRun)
        #expect(await fixture.store.pulse().head.revision == before)
        let applied = try await fixture.operations.manifests.apply(manifests, as: .editor)
        #expect(actions(applied) == ["a: create", "days: create"])
        #expect(actions(tried) == actions(applied))
        #expect(applied.revision.sequence == before.sequence + 1)
        let again = try await fixture.operations.manifests.apply(manifests, as: .editor)
        #expect(actions(again) == ["a: unchanged", "days: unchanged"])
        #expect(again.revision == applied.revision)
    }

    @Test func `are applied all or none, and every fault is told`() async throws {
        let fixture = try ServiceFixture()
        let manifests = [job("a"), job("b", ["scedule": 1]), job("C")]  // "C" is an invalid name.
        let problem = await #expect(throws: Problem.self) {
            try await fixture.operations.manifests.apply(manifests, as: .editor)
        }
        let pointers = problem?.errors.map(\.pointer)
        #expect(pointers == ["#/items/1/spec/scedule", "#/items/2/name"])
        #expect(await fixture.store.snapshot(after: nil, limit: 10).records.isEmpty)
    }

    @Test func `delete what they do not name, unless they name no job`() async throws {
        let fixture = try ServiceFixture()
        try await fixture.makeJob("a")
        try await fixture.makeJob("b")
        let problem = await #expect(throws: Problem.self) {
            try await fixture.operations.manifests.apply([calendar], pruning: [.job], as: .editor)
        }
        #expect(problem == .wouldPruneAll(.job))
        let applied = try await fixture.operations.manifests.apply(
            [job("b")],
            pruning: [.job],
            as: .editor
        )
        // b is updated because `makeJob` gave it another schedule.
        #expect(actions(applied) == ["b: update", "a: delete"])
    }
}

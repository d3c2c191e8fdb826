// The fields of a channel that release 0.2.0 does not know.

import Operations
import Synchronization
import Testing
import Vocabulary

@Suite struct `A channel's newer fields` {
    private static let mail: Value = ["type": "mail", "url": "smtp://127.0.0.1:9", "from": "a@b"]
    private static let alerts: Value = ["type": "alertmanager", "url": "http://127.0.0.1:9"]

    private let fixture: ServiceFixture

    init() throws { fixture = try ServiceFixture() }

    private func apply(_ name: String, _ spec: Value) async throws {
        let manifest: Value = ["kind": "channel", "name": .string(name), "spec": spec]
        _ = try await fixture.operations.manifests.apply([manifest], as: .editor)
    }

    @Test(arguments: [
        mail.with(["from": "Rota <a@b>"]), mail.with(["to": "ada@bücher.example"]),
        mail.with(["authorities": "/etc/rota/ca.pem"]),
        alerts.with(["replicas": ["http://127.0.0.1:8"]]),
    ])
    func `wait for the last member of release 0.2.0`(spec: Value) async throws {
        try await apply("earlier", spec)
        fixture.fleet.outdated.withLock { $0 = [NodeName("n2")] }
        let problem = await #expect(throws: Problem.self) { try await apply("new", spec) }
        #expect(problem?.hint == "Update n2 first")
        // A channel that has the field already can still be edited, and one without it added.
        try await apply("earlier", spec.with(["rate": 5]))
        try await apply("plain", Self.mail)
    }

    @Test func `show no secret, and take none to a new replica`() async throws {
        let exposing = Self.alerts.with(["replicas": ["http://ada:zebra@127.0.0.1:8"]])
        let exposed = await #expect(throws: Problem.self) { try await apply("ops", exposing) }
        #expect(exposed?.errors.first?.detail.contains("would be visible to everyone") == true)
        try await apply("ops", Self.alerts.with(["secret": "zebra"]))
        // `sealed:hidden` stands for the stored secret, which must not go to a new address.
        let kept = Self.alerts.with(["secret": "sealed:hidden"])
        try await apply("ops", kept)
        await #expect(throws: Problem.self) {
            try await apply("ops", kept.with(["replicas": ["http://127.0.0.1:8"]]))
        }
    }
}

import StoreFixtures
import Documents
import JobList
import LockLease
import Manifests
import Operations
import Sealing
import Synchronization
import Testing
import Vocabulary

extension ServiceFixture {
    /// Applies the secret `name`, and answers its step.
    @discardableResult
    func secret(
        _ name: String,
        _ spec: Value,
        as caller: Caller = .editor
    ) async throws -> ManifestStep {
        let manifest: Value = ["kind": "secret", "name": .string(name), "spec": spec]
        return try await operations.manifests.apply([manifest], as: caller).steps[0]
    }
}

@Suite struct `A secret` {
    private let fixture: ServiceFixture

    init() throws { fixture = try ServiceFixture() }

    private func record() async throws -> ObjectRecord {
        try #require(
            await fixture.store.object(ObjectKey(tenant: "acme", kind: .secret, name: "db"))
        )
    }

    private func value() async throws -> Value? {
        EncryptedValues(of: try await record()).decrypted(by: fixture.fleet.vault)?["value"]
    }

    @Test func `is stored sealed, and is neither shown nor audited`() async throws {
        try await fixture.secret("db", ["description": "Shop", "value": "hunter2"])
        fixture.clock.advance(by: .seconds(1))
        let step = try await fixture.secret("db", ["description": "Shop", "value": "hunter3"])
        #expect(step.diff == ["an encrypted value changed"])
        #expect(try await value() == "hunter3")
        let record = try await record()
        #expect(ObjectDocument.value(of: record)["spec"] == ["description": "Shop"])
        // Both the creation and the update are audited, without their values.
        let audit = await fixture.store.ledger(in: LedgerRange(under: ""), limit: 100)
            .map { String(decoding: $0.value, as: UTF8.self) }
        #expect(
            audit.count { $0.contains("secret.") && $0.contains("an encrypted value changed") } == 2
        )
        let stored = audit + [String(decoding: record.body, as: UTF8.self)]
        #expect(!stored.contains { $0.contains("hunter") })
    }

    @Test func `keeps its value, and the time of it, unless it is given another`() async throws {
        try await fixture.secret("db", ["value": "hunter2"])
        fixture.clock.advance(by: .seconds(1))
        for spec: Value in [[:], ["value": "hunter2"], ["value": .null]] {
            let step = try await fixture.secret("db", spec)
            #expect(step.action == .unchanged && step.warnings.isEmpty)
        }
        #expect(try await fixture.secret("db", ["description": "Shop"]).action == .update)
        #expect(try await value() == "hunter2")
        #expect(EncryptedValues(of: try await record()).writtenAt == ServiceFixture.start)
    }

    @Test func `without a value says what to type`() async throws {
        for action in [Manifest.Action.create, .unchanged] {
            let step = try await fixture.secret("db", [:])
            #expect(step.action == action)
            #expect(step.warnings.first?.text.hasSuffix("rota secret set db") == true)
        }
        let missing = EncryptedValues(of: try await record()).missingFields(
            for: fixture.fleet.vault
        )
        #expect(missing == ["value"])
    }

    @Test func `opens only with its cluster's key, and under its own name`() async throws {
        try await fixture.secret("db", ["value": "hunter2"])
        var record = try await record()
        #expect(EncryptedValues(of: record).missingFields(for: fixture.fleet.vault) == [])
        #expect(EncryptedValues(of: record).missingFields(for: Vault(.random())) == ["value"])
        record.key = ObjectKey(tenant: "other", kind: .secret, name: "db")
        #expect(EncryptedValues(of: record).decrypted(by: fixture.fleet.vault) == nil)
    }

    @Test(
        arguments: [
            "", "4711\u{0}", 4711, ["4711"],
            // This is one byte more than 64 KiB.
            .string("4711" + String(repeating: "x", count: 65_533)),
        ] as [Value]
    )
    func `is refused a wrong value, which is not quoted`(value: Value) async throws {
        let problem = await #expect(throws: Problem.self) {
            try await fixture.secret("db", ["value": value])
        }
        #expect(problem?.errors.map(\.pointer) == ["#/items/0/spec/value"])
        #expect(!String(reflecting: problem).contains("4711"))
    }

    @Test func `can be written only by a tenant's editors, even if unchanged`() async throws {
        try await fixture.secret("billing/db", ["value": "hunter2"])
        var ofApp = Caller.editor
        ofApp.app = "billing"
        for caller in [ofApp, Caller(name: "bo", tenant: "acme", role: .operator)] {
            let words = await refusal {
                try await fixture.secret("billing/db", ["value": "hunter2"], as: caller)
            }
            #expect(!words.isEmpty)
        }
    }

    @Test func `is not made while a member could not read it`() async throws {
        fixture.fleet.outdated.withLock { $0 = [NodeName("n2")] }
        let problem = await #expect(throws: Problem.self) {
            try await fixture.secret("db", ["value": "hunter2"])
        }
        #expect(problem?.hint == "Update n2 first")
        fixture.fleet.removed.withLock { $0 = [NodeName("n2")] }
        try await fixture.secret("db", ["value": "hunter2"])
        #expect(try await value() == "hunter2")
    }

    @Test func `of a set takes a value by hand without a warning, and keeps it`() async throws {
        let declared: Value = ["kind": "secret", "name": "db", "set": "shop", "spec": [:]]
        _ = try await fixture.operations.manifests.apply([declared], as: .editor)
        #expect(try await fixture.secret("db", ["value": "hunter2"]).warnings == [])
        let again = try await fixture.operations.manifests.apply([declared], as: .editor)
        #expect(again.steps.map(\.action) == [.unchanged])
    }
}

@Suite struct `An object that refers to a secret` {
    private static let users: [Value] = [
        ["kind": "job", "name": "a", "spec": ["shell": "true", "secrets": ["DB": "secret:db"]]],
        ["kind": "channel", "name": "a", "spec": ["type": "slack", "url": "secret:db"]],
        ["kind": "channel", "name": "a", "spec": ["type": "pagerduty", "secret": "secret:db"]],
    ]
    private let key = ObjectKey(tenant: "acme", kind: .secret, name: "db")
    private let fixture: ServiceFixture

    init() throws { fixture = try ServiceFixture() }

    private func problem(of manifests: Value...) async -> Problem? {
        await #expect(throws: Problem.self) {
            try await fixture.operations.manifests.apply(manifests, as: .editor)
        }
    }

    /// The values that a node would give a job of `tenant` which names `db`.
    ///
    /// It is empty if the secret is missing, and `nil` if the node may not claim the job now.
    private func given(in tenant: String, renewKeys: () -> Void = {}) async -> [String: String]? {
        var spec = JobSpec(task: .shell(ShellTask(command: "true")))
        spec.secrets = ["DB": .stored("db")]
        let name = ObjectKey(tenant: tenant, kind: .job, name: "a")
        let jobs = [UID("a"): JobDefinition(name: name, digest: .zero, spec: spec)]
        return try? await fixture.operations.secrets.withSecrets(jobs, renewKeys: renewKeys)[
            UID("a")
        ]?
        .secrets.values
    }

    /// An edit by another master, of which this member has not heard.
    private func commit(_ change: ObjectEdit.Change) async throws {
        let edit = ObjectEdit(key: key, expecting: .any, uid: Editor.newUID(), change: change)
        _ = try await fixture.store.commit([edit], id: RequestID("r"), author: "ada")
    }

    @Test(arguments: users)
    func `needs it in its own tenant, and keeps it there`(user: Value) async throws {
        try await fixture.secret("db", ["value": "theirs"], as: .stranger)
        #expect(await problem(of: user)?.hint == "rota secret set db")
        try await fixture.secret("db", ["value": "ours"])
        _ = try await fixture.operations.manifests.apply([user], as: .editor)
        let refusal = await #expect(throws: Problem.self) {
            try await fixture.operations.manifests.remove(
                .secret,
                "db",
                expecting: .anything,
                as: .editor,
                .once
            )
        }
        #expect(refusal?.detail.hasSuffix(" a uses the secret db. Nothing was deleted.") == true)
    }

    @Test func `gets the value of its own tenant, and of no other`() async throws {
        try await fixture.secret("db", ["value": "theirs"], as: .stranger)
        #expect(await given(in: "acme") == [:])
        try await fixture.secret("db", ["value": "ours"])
        #expect(await given(in: "acme") == ["db": "ours"])
        #expect(await given(in: "other") == ["db": "theirs"])
    }

    @Test func `gets a new value that gossip has not brought`() async throws {
        try await fixture.secret("db", ["value": "old"])
        let sealed = EncryptedValues.encrypt(["value": "new"], for: key, by: fixture.fleet.vault)
        try await commit(
            .put(body: JSON.bytes(["spec": [:], "sealed": .string(sealed)]), policy: nil)
        )
        #expect(await given(in: "acme") == ["db": "new"])
    }

    @Test func `is left to others by a member that cannot catch up`() async throws {
        try await fixture.secret("db", ["value": "old"])
        await fixture.replica.close()
        #expect(await given(in: "acme") == nil)
        try await commit(.delete)
        #expect(await given(in: "acme") == nil)
    }

    @Test func `gets a value under a key that this member has not heard of`() async throws {
        let vault = Vault(.random())
        let sealed = EncryptedValues.encrypt(["value": "new"], for: key, by: vault)
        try await commit(
            .put(body: JSON.bytes(["spec": [:], "sealed": .string(sealed)]), policy: nil)
        )
        let values = await given(in: "acme") { fixture.fleet.keys.withLock { $0 = vault } }
        #expect(values == ["db": "new"])
    }

    @Test func `waits for a restore that may still bring it`() async throws {
        let root = Caller(name: "root", tenant: "acme", role: .admin, clusterRole: .admin)
        let restore = try fixture.operations.backups.restore(as: root)
        try await restore.begin(
            BackupIdentity(id: "b1", createdAt: ServiceFixture.start, revision: .zero)
        )
        #expect(await given(in: "acme") == nil)
        _ = try await restore.finish("b1")
        #expect(await given(in: "acme") == [:])
    }

    @Test func `can be paused when a race has taken the secret away`() async throws {
        try await fixture.secret("db", ["value": "x"])
        _ = try await fixture.operations.manifests.apply([Self.users[0]], as: .editor)
        try await commit(.delete)
        _ = try await fixture.operations.pauses.pause("a", as: .editor)
        #expect(try await fixture.pause(of: "a") != nil)
    }

    @Test(arguments: ["secret:DB", "secret:", "secret:a/../b"])
    func `is refused if the secret's name is invalid`(text: Value) async {
        let channel: Value = [
            "kind": "channel", "name": "a", "spec": ["type": "pagerduty", "secret": text],
        ]
        let job: Value = ["name": "a", "spec": ["shell": "true", "secrets": ["DB": text]]]
        let pointers = await problem(of: channel, job)?.errors.map(\.pointer)
        #expect(pointers == ["#/items/0/spec/secret", "#/items/1/spec/secrets/DB"])
    }

    @Test func `as its URL cannot also have an inline secret`() async throws {
        try await fixture.secret("db", ["value": "https://chat.example.org/t"])
        let spec: Value = ["type": "feishu", "url": "secret:db", "secret": "hunter2"]
        let faults = await problem(of: ["kind": "channel", "name": "a", "spec": spec])?.errors
        #expect(faults?.map(\.pointer) == ["#/items/0/spec/secret"])
    }
}

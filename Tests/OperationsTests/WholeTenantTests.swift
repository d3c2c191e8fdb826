import StoreFixtures
import JobList
import LockLease
import Manifests
import Messages
import Operations
import Testing
import Vocabulary

private func manifest(_ kind: String, _ name: String, _ spec: Value) -> Value {
    ["kind": .string(kind), "name": .string(name), "spec": spec]
}

extension ServiceFixture {
    fileprivate func shown(_ kind: ObjectKind, _ name: String) async -> Value? {
        await store.object(ObjectKey(tenant: "acme", kind: kind, name: name))
            .map(ObjectDocument.value)
    }

    fileprivate func problem(
        of manifests: [Value],
        pruning: Set<ManifestKind> = [],
        as caller: Caller = .editor
    ) async -> Problem? {
        await #expect(throws: Problem.self) {
            try await operations.manifests.apply(manifests, pruning: pruning, as: caller)
        }
    }
}

@Suite struct `The manifest of a tenant` {
    private let admin = Caller(name: "ada", tenant: "acme", role: .admin)
    private let root = Caller(name: "root", tenant: "acme", role: .admin, clusterRole: .admin)
    private let settings: Value = ["kind": "tenant", "spec": ["defaults": ["owner": "ops"]]]
    private let job = manifest("job", "a", ["shell": "true"])
    private let fixture: ServiceFixture

    init() throws { fixture = try ServiceFixture() }

    private func stored() async throws -> TenantSpec {
        try await fixture.operations.editor.tenant("acme")
    }

    @Test func `gives its defaults to the jobs beside it, unless they decline`() async throws {
        let exact = job.with(["name": "b", "tenant_defaults": false])
        let tried = try await fixture.operations.manifests.apply(
            [job, settings],
            as: admin,
            .dryRun
        )
        #expect(tried.steps.map(\.action) == [.create, .create])
        #expect(try await stored().value["defaults"] == [:])
        _ = try await fixture.operations.manifests.apply([job, exact, settings], as: admin)
        #expect(try await stored().value["defaults"] == ["owner": "ops"])
        #expect(await fixture.shown(.job, "a")?["spec"]?["owner"] == "ops")
        #expect(await fixture.shown(.job, "b")?["spec"] == ["shell": "true"])
        let again = try await fixture.operations.manifests.apply(
            [job, exact, settings],
            as: admin
        )
        #expect(again.steps.allSatisfy { $0.action == .unchanged })
    }

    @Test func `means the same with an empty name as without one`() async throws {
        let exported = Manifest(.tenant, name: nil, spec: ["defaults": ["owner": "ops"]]).encoded
        #expect(exported == settings.with(["name": ""]))
        // As without a name, an editor is not refused, but only an admin changes the tenant.
        let ofEditor = try await fixture.operations.manifests.apply([exported], as: .editor)
        #expect(ofEditor.steps.map(\.action) == [.unchanged])
        _ = try await fixture.operations.manifests.apply([exported], as: admin)
        #expect(try await stored().value["defaults"] == ["owner": "ops"])
    }

    @Test func `is not applied where the commit of the others is refused`() async throws {
        // The job is invalid, because there is no pool named `none`.
        let pooled = manifest("job", "a", ["shell": "true", "pool": "none"])
        #expect(await fixture.problem(of: [settings, pooled], as: admin)?.kind == .fieldInvalid)
        #expect(try await stored().value["defaults"] == [:])
    }

    @Test func `changes nothing for an editor, who is refused if it names the tenant`() async throws
    {
        let applied = try await fixture.operations.manifests.apply([settings, job], as: .editor)
        #expect(applied.steps.map(\.action) == [.unchanged, .create])
        #expect(applied.steps[0].warnings.first?.text.contains("only its admins") == true)
        let named = settings.with(["name": "acme"])
        #expect(await fixture.problem(of: [named])?.kind == .notAllowed)
        var ofApp = admin
        ofApp.app = "billing"
        #expect(await fixture.problem(of: [named], as: ofApp)?.kind == .notAllowed)
        #expect(try await stored().value["defaults"] == [:])
    }

    @Test func `keeps quotas unless it has some, which take an admin of the cluster`() async throws
    {
        let limited: Value = ["kind": "tenant", "spec": ["quotas": ["jobs": 5]]]
        #expect(await fixture.problem(of: [limited], as: admin)?.kind == .notAllowed)
        _ = try await fixture.operations.manifests.apply([limited], as: root)
        let applied = try await fixture.operations.manifests.apply([settings], as: admin)
        #expect(applied.steps.map(\.diff) == [[#"defaults.owner: (default) → "ops""#]])
        #expect(try await stored().quotas == [.jobs: 5])
        // A null `quotas` counts as omitted, so it removes none, even for an admin of the cluster.
        let bare: Value = ["kind": "tenant", "spec": ["quotas": .null]]
        _ = try await fixture.operations.manifests.apply([bare], as: root)
        #expect(try await stored().quotas == [.jobs: 5])
    }
}

@Suite struct `A channel that comes without its secrets` {
    private let key = ObjectKey(tenant: "acme", kind: .channel, name: "ops")
    /// A `sealed:` value stands in for a secret that the manifest does not contain.
    private let sealed: Value = [
        "type": "dingtalk", "url": "sealed:https://chat.example.org", "secret": "sealed:hidden",
    ]
    private let plain: [String: Value] = ["url": "https://chat.example.org/t", "secret": "s3"]
    private let fixture: ServiceFixture

    init() throws { fixture = try ServiceFixture() }

    private func opened() async throws -> Channel? {
        try await fixture.replica.messageRules(of: "acme")
            .decrypted(key, by: fixture.fleet.vault)
    }

    @Test func `is applied, but sends nothing until its secrets are set`() async throws {
        let manifests = [
            manifest("channel", "ops", sealed),
            manifest("policy", "p", ["when": "failed", "channel": "ops"]),
        ]
        for action in [Manifest.Action.create, .unchanged] {
            let steps = try await fixture.operations.manifests.apply(manifests, as: .editor).steps
            #expect(steps.map(\.action) == [action, action])
            #expect(steps[0].warnings.first?.text.contains("write url and secret") == true)
        }
        #expect(try await opened() == nil)
        let status = await fixture.shown(.channel, "ops")?["status"]
        #expect(status == ["missing_secrets": ["url", "secret"]])
        let whole = manifest("channel", "ops", sealed.with(plain))
        #expect(
            try await fixture.operations.manifests.apply([whole], as: .editor).steps[0].warnings
                == []
        )
        #expect(try await opened()?.secret == "s3")
        #expect(await fixture.shown(.channel, "ops")?["status"] == nil)
    }

    @Test(arguments: ["url", "secret"])
    func `is refused if a secret is not a string, without echoing it`(field: String) async {
        let number = manifest("channel", "ops", sealed.with(plain).with([field: 20_261_226]))
        let faults = await fixture.problem(of: [number])?.errors
        #expect(faults?.map(\.detail) == ["this is not a string; write it in quotes"])
    }

    @Test func `is refused for an app's token even if nothing would change`() async throws {
        let whole = manifest("channel", "ops", sealed.with(plain))
        _ = try await fixture.operations.manifests.apply([whole], as: .editor)
        var ofApp = Caller.editor
        ofApp.app = "billing"
        #expect(await fixture.problem(of: [whole], as: ofApp)?.kind == .notAllowed)
    }

    @Test func `is refused with only some of them`() async throws {
        let half = manifest("channel", "ops", sealed.with(["secret": "s3"]))
        #expect(await fixture.problem(of: [half])?.errors.map(\.pointer) == ["#/items/0/spec/url"])
    }

    @Test func `does not replace one that works`() async throws {
        // This channel works, because it reads its URL from a file and has no secret.
        let files = sealed.with(["url": "file:/etc/rota/secrets/u", "secret": .null])
        _ = try await fixture.operations.manifests.apply(
            [manifest("channel", "ops", files)],
            as: .editor
        )
        let problem = await fixture.problem(of: [manifest("channel", "ops", sealed)])
        #expect(
            problem?.errors.first?.detail.contains("can be kept only in the same cluster") == true
        )
        #expect(try await opened() != nil)
    }
}

@Suite struct `Pruning other kinds than jobs` {
    private static let mail: Value = ["type": "sendmail", "to": "ops@example.org"]
    private let kept = [
        manifest("calendar", "kept", [:]), manifest("pool", "kept", ["limit": 1]),
        manifest("secret", "kept", [:]),
        manifest("channel", "kept", mail), manifest("template", "kept", ["title": "x"]),
        manifest("policy", "kept", ["when": "failed", "channel": "kept"]),
        manifest("job", "kept", ["shell": "true"]),
    ]
    private let user = manifest(
        "job",
        "old",
        [
            "schedule": "@daily", "calendar": ["except": ["old"]], "pool": "old",
            "message": ["channel": "old", "template": "old"],
        ]
    )
    private let fixture: ServiceFixture

    init() async throws {
        fixture = try ServiceFixture()
        // One object of each kind is named `old`; the job among them is `user`.
        let old = kept.dropLast().map { $0.with(["name": "old"]) } + [user]
        _ = try await fixture.operations.manifests.apply(kept + old, as: .editor)
    }

    @Test func `deletes users and what they use together, users first`() async throws {
        let all = ManifestKind.allCases
        let applied = try await fixture.operations.manifests.apply(
            kept,
            pruning: Set(all),
            as: .editor
        )
        let deleted = applied.steps.filter { $0.action == .delete }
        #expect(deleted.map(\.subject) == all.reversed().map(Manifest.Subject.object))
        for kind in all {
            #expect(await fixture.shown(kind.objectKind, "old")?["deleted"] == true)
        }
    }

    @Test(arguments: [ManifestKind.calendar, .pool, .channel, .template])
    func `is refused for what stays in use`(kind: ManifestKind) async {
        let changed = user.with(["spec": user["spec"]?.with(["owner": "li"]) ?? .null])
        // The job `old` stays, whether the manifests omit it or change it: jobs are not pruned.
        for manifests in [kept, kept + [changed]] {
            let problem = await fixture.problem(of: manifests, pruning: [kind])
            #expect(
                problem?.detail == "The job old uses the \(kind.rawValue) old. Nothing was deleted."
            )
        }
    }

    @Test func `is refused unless one of the kind is named`() async {
        // The manifests name no policy, so pruning would delete every policy.
        #expect(await fixture.problem(of: [user], pruning: [.policy]) == .wouldPruneAll(.policy))
    }
}

import Documents
import Fields
import Manifests
import TestSupport
import Testing
import Vocabulary

private func items(_ yaml: String) throws -> [Value] {
    try YAML.parse(Array(yaml.utf8), texts: .ofManifests).flatMap { $0.array ?? [$0] }
}

private func check(_ yaml: String) throws -> ManifestCheck {
    ManifestCheck(try items(yaml), for: nil, zones: zones, at: .epoch)
}

extension ManifestCheck {
    /// Each error as `#/INDEX/POINTER: DETAIL`, where `INDEX` is that of its manifest.
    fileprivate var lines: [String] {
        errors.map { "#/\($0.index ?? -1)\($0.pointer.dropFirst()): \($0.detail)" }
    }
}

@Suite struct `A manifest` {
    @Test func `round-trips`() throws {
        let written = try items(
            """
            - {kind: job, name: a/b, spec: {shell: x}}
            - kind: job
              name: c
              version: 3
              tenant_defaults: false
              pause: {reason: moving, until: '2036-01-01T00:00:00Z'}
              spec: {http: {url: 'http://h'}}
            - {kind: tenant, name: '', spec: {description: The shop.}}
            """
        )
        let read = try written.map { try Manifest($0, for: "shop", from: .epoch, at: "#") }
        #expect(read.map(\.title) == ["job/a/b", "job/c", "tenant"])
        #expect(read.map(\.encoded) == written)
    }

    @Test func `is of kind job by default, and may include the read-only fields of a response`()
        throws
    {
        let shown: Value = ["name": "a", "tenant": "shop", "uid": "1", "status": [:], "spec": [:]]
        let manifest = try Manifest(shown, for: "shop", from: .epoch, at: "#")
        #expect(manifest == Manifest(.object(.job), name: "a", spec: [:]))
    }
}

@Suite struct `A check without a cluster` {
    @Test func `reports the errors of each object separately`() throws {
        let found = try check(
            """
            - {kind: job, name: a, tenant: shop, spec: {shell: x}}
            - {kind: jbo, name: b, spec: {shell: x}}
            - {kind: job, name: A B, spec: {timeout: 1}}
            - {kind: job, name: a, spec: {shell: y}}
            - 7
            - {name: n}
            - {name: o, tenant: bank, spec: {shell: x}}
            - {name: p, sepc: {}, deleted: true}
            - {name: q, version: new, spec: {shell: x}}
            - {name: r, pause: {untl: 1}, spec: {shell: x}}
            - {name: s, tenant_defaults: never, spec: {shell: x}}
            - {kind: calendar, name: t, pause: {}, spec: {}}
            - {kind: pool, name: u, pause: {}, tenant_defaults: false, spec: {limit: 1}}
            - {kind: tenant, name: bank, spec: {}}
            - {kind: tenant, spec: {defaults: {timeout: soon}}}
            - {kind: channel, name: v, spec: {type: http, url: 'https://{{to}}.example.org'}}
            """
        )
        try expectGolden(found.lines.map { $0 + "\n" }.joined(), named: "manifest.txt")
    }

    @Test func `assumes that referenced objects outside the input are in the cluster`() throws {
        let found = try check(
            """
            - {kind: pool, name: here, spec: {limit: 1}}
            - {name: a, spec: {shell: x, after: x, pool: here}}
            - {name: b, spec: {shell: x, after: y, pool: there}}
            - {name: c, spec: {shell: x, after: [a, b]}}
            - {name: d, spec: {shell: x, schedule: '@daily', calendar: {only: days}}}
            - {kind: policy, name: p, spec: {when: failed, channel: ops, template: short}}
            - {kind: channel, name: chat, spec: {type: slack, url: 'sealed:https://example.org'}}
            - {name: beat, spec: {ping: {period: 1h, uuid: hidden}}}
            """
        )
        #expect(found.lines == [])
        #expect(
            found.externalReferences == [
                "calendar/days", "channel/ops", "job/x", "job/y", "pool/there", "template/short",
            ]
        )
        // `sealed:…` and `hidden` are placeholders for secrets that only a cluster has.
        #expect(found.withHiddenSecrets == ["channel/chat", "job/beat"])
    }

    @Test(arguments: Quota.allCases)
    func `reads a quota as a number, whatever else has its name`(quota: Quota) throws {
        #expect(try check("{kind: tenant, spec: {quotas: {\(quota.rawValue): 5}}}").lines == [])
    }

    @Test func `finds every cycle, even one that depends on a job elsewhere`() throws {
        let found = try check(
            """
            - {name: a, spec: {shell: x, after: [b, elsewhere]}}
            - {name: b, spec: {shell: x, after: a}}
            - {name: c, spec: {shell: x, after: d}}
            - {name: d, spec: {shell: x, after: c}}
            """
        )
        #expect(
            found.lines == [
                "#/0/spec/after: These jobs form a cycle: a after b after a",
                "#/2/spec/after: These jobs form a cycle: c after d after c",
            ]
        )
    }

    @Test func `checks manifests against those that they refer to`() throws {
        let found = try check(
            """
            - {name: a, spec: {shell: x, schedule: '0 3 * * sun', calendar: {only: days}}}
            - {kind: policy, name: p, spec: {when: failed, channel: mail}}
            - {name: c, spec: {shell: x, after: [a, b]}}
            - {name: b, spec: {shell: x}}
            - {kind: calendar, name: days, spec: {weekdays: [mon]}}
            - {kind: channel, name: mail, spec: {type: sendmail}}
            """
        )
        // `a` is due on Sundays, but its calendar has only Mondays. Neither `p` nor its channel
        // names a recipient. `c` follows `a` and `b`, each of which begins its own chain.
        #expect(found.errors.map(\.index) == [0, 1, 2])
        let words = [
            "is never due", "there is no recipient", "depends on chains with different first jobs",
        ]
        #expect(zip(found.errors, words).allSatisfy { $0.detail.contains($1) }, "\(found.lines)")
    }
}

@Suite struct `A kind of object` {
    @Test(arguments: ManifestKind.allCases)
    func `maps to an object kind and a quota of the same name`(kind: ManifestKind) {
        #expect(kind.objectKind.manifestKind == kind)
        #expect(kind.objectKind.rawValue == kind.rawValue)
        #expect(kind.objectKind.quota?.rawValue == kind.plural)
    }

    @Test(arguments: ManifestKind.allCases)
    func `refers to no kind that is exported after it`(kind: ManifestKind) {
        let earlier = ManifestKind.allCases.prefix { $0 != kind } + [kind]
        #expect(kind.referencedKinds.allSatisfy(earlier.contains))
    }

    @Test func `lists every object that its spec refers to`() throws {
        let specs = try items(
            """
            - schedule: '@daily'
              calendar: {only: days, except: [rest]}
              pool: db
              after: load
              secrets: {DB: 'secret:db', AGAIN: 'secret:db', KEY: 'file:/etc/key'}
              message: {channel: mail, template: short, to: ada@example.org}
            - when: failed
              channel: chat
              template: short
              escalate: [{channel: call}, {to: boss}]
            """
        )
        // The two uses of the secret `db` give one reference, and a file is not an object.
        let ofJob = ManifestKind.job.references(in: specs[0])
        #expect(
            ofJob == [
                Reference(.calendar, "days"), Reference(.calendar, "rest"), Reference(.pool, "db"),
                Reference(.channel, "mail", to: ["ada@example.org"]),
                Reference(.template, "short"), Reference(.secret, "db"), Reference(.job, "load"),
            ]
        )
        // An escalation step without a channel uses the policy's own, so `chat` appears twice.
        let ofPolicy = ManifestKind.policy.references(in: specs[1])
        #expect(
            ofPolicy == [
                Reference(.channel, "chat"), Reference(.channel, "call"),
                Reference(.channel, "chat", to: ["boss"]), Reference(.template, "short"),
            ]
        )
        #expect(Set(ofJob.map(\.kind)) == Set(ManifestKind.job.referencedKinds))
        #expect(Set(ofPolicy.map(\.kind)) == Set(ManifestKind.policy.referencedKinds))
    }
}

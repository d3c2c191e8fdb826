import Documents
import RotaCLI
import Testing
import Vocabulary

@Suite struct `rota apply --check` {
    private let fake = FakeSystem(
        files: [
            "/good/a.yaml": "{name: a, spec: {shell: x, pool: db}}",
            "/good/tenant.yaml": "{kind: tenant, spec: {defaults: {owner: ops}}}",
            "/pools/b.yaml": "{kind: pool, name: other, spec: {limit: 1}}",
            "/bad/a.yaml":
                "- {name: a, spec: {shell: x}}\n- {name: b, spec: {shell: x, shedule: y}}",
            "/bad/b.yaml": "a: [",
            "/bad/c.yaml": "- {name: a, spec: {shell: x}}\n- {kind: pool, name: c, spec: {}}",
        ],
        answer: Canned.routes([:])
    )

    @Test func `contacts no server, and says what it could not check`() async {
        #expect(await fake.rota(line: "apply --check -f /good") == .done)
        #expect(fake.calls.isEmpty)
        #expect(fake.output == "✓ 2 manifests checked, no errors\n")
        #expect(fake.errors.hasPrefix("Not checked: whether the cluster has pool/db.\n"))
    }

    @Test func `reports every error of every file`() async {
        #expect(await fake.rota(line: "apply --check -f /bad") == .failed)
        let beginnings = [
            "✕ /bad/b.yaml cannot be read: ",
            "✕ job/a is defined in /bad/a.yaml and again in /bad/c.yaml",
            "✕ /bad/a.yaml: job/b: spec/shedule: there is no field",
            "✕ /bad/c.yaml: pool/c: spec/limit: this is missing",
        ]
        let lines = fake.output.split(separator: "\n")
        #expect(lines.count == beginnings.count)
        #expect(zip(lines, beginnings).allSatisfy { $0.hasPrefix($1) }, "\(fake.output)")
    }

    @Test func `gives programs the file, the document and the position`() async throws {
        #expect(await fake.rota(line: "apply --check -f /bad -o json") == .failed)
        let answer = try JSON.parse(Array(fake.output.utf8))
        let faults = answer.items("faults")
        #expect(answer["valid"] == false)
        // The unreadable file, the second definition of job/a, the misspelled field, and the pool
        // without a limit, which is the second document of its file.
        #expect(faults.map { $0.text("file") } == ["b", "c", "a", "c"].map { "/bad/\($0).yaml" })
        #expect(faults.last?["document"] == 2)
        #expect(faults.last?["object"] == "pool/c")
        #expect(faults.last?["pointer"] == "#/spec/limit")
    }

    @Test(arguments: [
        // Each row has the arguments after `-f`, and the beginning of the error.
        ("/good --prune-kind policy", "No manifest defines a policy, so every policy would be"),
        ("/good/tenant.yaml --prune", "No manifest defines a job, so every job would be"),
        (
            // Job `a` uses the pool `db`, which no manifest defines and so would be pruned.
            "/good -f /pools --prune-kind pool",
            "/good/a.yaml: job/a: spec: this refers to pool/db, "
        ),
    ])
    func `refuses a prune that a master would refuse`(words: String, fault: String) async {
        #expect(await fake.rota(line: "apply --check -f \(words)") == .failed)
        #expect(fake.output.hasPrefix("✕ \(fault)"), "\(fake.output)")
        #expect(fake.output.split(separator: "\n").count == 1)
    }

    @Test func `prunes the kinds that it has, and rejects an unknown kind`() async {
        #expect(await fake.rota(line: "apply --check -f /good --prune") == .done)
        #expect(await fake.rota(line: "apply --check -f /pools --prune-kind pool") == .done)
        #expect(await fake.rota(line: "apply --check -f /pools --prune-kind pool,pols") == .usage)
    }

    @Test func `is not a dry run`() async {
        #expect(await fake.rota(line: "apply --check --plan -f /good") == .usage)
    }
}

@Suite struct `rota export` {
    @Test func `is applied without the tenant's empty name, which 0.3.0 refuses`() async throws {
        let fake = FakeSystem(files: ["/all.yaml": "{kind: tenant, name: '', spec: {}}"])
        _ = await fake.rota(line: "apply --yes -f /all.yaml")
        let body = try #require(fake.calls.first { $0.method == "POST" }).body
        let sent = String(decoding: body, as: UTF8.self)
        #expect(sent.contains(#""kind":"tenant""#) && !sent.contains(#""name""#), "\(sent)")
    }

    private let fake = FakeSystem(
        answer: Canned.routes([
            // This master lists only jobs and calendars; it has no route for policies.
            "GET /v1/jobs": Canned.json(Canned.list(Canned.job("a"))),
            "GET /v1/calendars": Canned.json(Canned.list()),
        ])
    )

    @Test func `names the kinds that a master does not list, and prints the rest`() async {
        #expect(await fake.rota(line: "export -o name") == .done)
        #expect(fake.output == "job/a\n")
        #expect(fake.errors.contains("Not exported: the kind policy."))
    }

    @Test func `fails for such a kind if it was asked for`() async {
        #expect(await fake.rota(line: "export job policy") == .notFound)
        #expect(fake.output.isEmpty)
    }
}

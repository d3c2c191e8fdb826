import RotaCLI
import Synchronization
import Testing

/// Which jobs and runs a command is about.
@Suite struct JobChoiceTests {
    private static let jobs = ["web1/a", "web1/b/c", "web10/a", "job/odd", "etl"]

    private func system() -> FakeSystem {
        var routes = [
            "GET /v1/jobs?": Canned.json(Canned.list(Self.jobs.map { Canned.job($0) })),
            "POST /v1/jobs/": Canned.json("{}"), "DELETE /v1/jobs/": Canned.json("{}"),
        ]
        for name in Self.jobs {
            let path = name.replacing("/", with: "%2F")
            routes["GET /v1/jobs/\(path)"] = Canned.json(Canned.job(name))
        }
        return FakeSystem(answer: Canned.routes(routes))
    }

    private func changed(_ fake: FakeSystem) -> [String] {
        // This master has no `/edits` route, so the command falls back to one request for each job.
        fake.calls.filter { $0.method != "GET" && !$0.url.contains(/dry_run|edits/) }.map { call in
            call.url.replacing("http://m1/v1/jobs/", with: "").replacing("%2F", with: "/")
        }
    }

    @Test(
        arguments: [
            // The words typed, and the jobs meant. `job/odd` is a name, so its `job/` is no kind.
            (["web1/*"], ["web1/a", "web1/b/c"]),
            (["*/a", "web1/*"], ["web1/a", "web10/a", "web1/b/c"]),
            (["web?/a"], ["web1/a"]), (["job/etl"], ["etl"]), (["job/odd"], ["job/odd"]),
            (["etl", "job/etl"], ["etl"]), (["*"], jobs),
        ] as [([String], [String])]
    )
    func `names may have their kind before them, and be patterns`(
        words: [String],
        expected: [String]
    ) async {
        let fake = system()
        #expect(await RotaProgram.run(["job", "rm", "--yes"] + words, in: fake.system) == .done)
        #expect(changed(fake) == expected)
        let pausing = system()
        #expect(await RotaProgram.run(["job", "pause"] + words, in: pausing.system) == .done)
        #expect(changed(pausing) == expected.map { "\($0):pause" })
    }

    @Test(arguments: [false, true])
    func `followers are deleted first, and only another's edit stops that`(isEdited: Bool) async {
        // The `after` field of each job, in its three forms; together they order c1 to c4.
        let afters = ["c2": #""c1""#, "c3": #"["c1","c2"]"#, "c4": #"{"c3":"failed"}"#]
        // Each deletion raises the version of the other jobs. If `isEdited`, c1 gets a new owner
        // too.
        let deletions = Mutex(0)
        let fake = FakeSystem(answer: { call throws(APITransportError) in
            if call.url.hasSuffix("/edits") { return Canned.missing }
            if call.url.contains("dry_run") { return Canned.json("{}") }
            if call.method == "DELETE" {
                deletions.withLock { $0 += 1 }
                return Canned.json("{}")
            }
            let name = String(call.url.suffix(2))
            let version = deletions.withLock { $0 + 1 }
            let owner = isEdited && name == "c1" && version > 1 ? "ann" : "li"
            let spec = #"{"owner":"\#(owner)","after":\#(afters[name] ?? "[]")}"#
            return Canned.json(#"{"uid":"u1","version":\#(version),"spec":\#(spec)}"#)
        })
        await fake.rota(line: "job rm c1 c2 c3 c4 --yes")
        #expect(changed(fake) == ["c4", "c3", "c2", "c1"])
        // c4 and c3 were deleted before c2, which raised its version from 1 to 3.
        #expect(fake.transcript.contains(#"DELETE http://m1/v1/jobs/c2  If-Match: "3""#))
        // After another user's edit, the original version is sent, which a master would refuse.
        let last = isEdited ? 1 : 4
        #expect(fake.transcript.contains(#"DELETE http://m1/v1/jobs/c1  If-Match: "\#(last)""#))
    }

    @Test func `are not deleted even in a dry run before confirmation`() async {
        let fake = system()
        #expect(await fake.rota("job", "rm", "web1/*") == .refused)
        #expect(fake.calls.allSatisfy { $0.method == "GET" })
    }

    @Test func `a pattern without a match, and a missing name, are errors`() async {
        let fake = system()
        #expect(await fake.rota("job", "rm", "web2/*", "--yes") == .notFound)
        #expect(await fake.rota("job", "rm", "--yes") == .usage)
        #expect(await fake.rota("job", "resume", "--label", "none") == .notFound)
        #expect(changed(fake).isEmpty)
    }

    @Test func `filters of runs add up, the newest first and each run once`() async {
        let ids = ["01JD8ZQ4V0000000000000000A", "01JD8ZQ4V0000000000000000B"]
        let runs = ids.map { Canned.run("failed", id: $0) }
        let fake = FakeSystem(
            answer: Canned.routes([
                "GET /v1/runs?job=talk": Canned.json(Canned.list(runs[0])),
                "GET /v1/runs?job=often": Canned.json(Canned.list(runs[1], runs[0])),
            ])
        )
        await fake.rota(line: "run list --job talk --job job/often --state failed,lost -o name")
        #expect(fake.output == "run/\(ids[1])\nrun/\(ids[0])\n")
        let asked = fake.calls.filter { $0.url.contains("/runs?") }
        #expect(asked.count == 2 && asked.allSatisfy { $0.url.contains("state=failed%2Clost") })
    }

    @Test func `a repeated option that cannot be combined is refused`() async {
        let fake = FakeSystem()
        #expect(await fake.rota(line: "job add x --shell 'echo a' --shell 'echo b'") == .usage)
        #expect(await fake.rota(line: "job add -f a.yaml -f b.yaml") == .usage)
        #expect(fake.errors.contains("--shell is given twice") && fake.calls.isEmpty)
    }
}

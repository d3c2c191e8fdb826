import RotaCLI
import Synchronization
import TestSupport
import Testing
import Vocabulary

@Suite struct `A kill that is waited for` {
    private static let doubt =
        #"{"cause":"node-silent","detail":"n2 is silent.","hint":"start n2"}"#
    private let id = Canned.runID

    /// The JSON of a run, with `unconfirmed` as the JSON of the field of that name.
    ///
    /// `"null"` means that the end is confirmed. `nil` omits the field, as a 0.2.0 master does.
    private func run(
        _ state: String,
        unconfirmed: String? = "null",
        id: String = Canned.runID
    ) -> String {
        let field = unconfirmed.map { #","unconfirmed":\#($0)"# } ?? ""
        return Canned.run(state, id: id).dropLast() + field + "}"
    }

    /// A master that answers `runs` in turn, and then the last one for ever.
    private func master(_ runs: String...) -> FakeSystem {
        let rest = Mutex(runs)
        return FakeSystem(answer: { _ in
            Canned.json(rest.withLock { $0.count > 1 ? $0.removeFirst() : $0[0] })
        })
    }

    @Test func `fails for a run whose end is unconfirmed, and says what to do`() async throws {
        let fake = master(run("lost", unconfirmed: Self.doubt))
        #expect(await fake.rota("kill", id, "--wait", "--yes") == .unconfirmed)
        #expect(await fake.rota("run", "kill", id, "--wait", "-o", "name") == .unconfirmed)
        #expect(await fake.rota("kill", id) == .done)
        #expect(await fake.rota("run", "show", id) == .done)
        try expectGolden(fake.transcript, named: "kill-unconfirmed.txt")
    }

    @Test(arguments: ["lost", "killed"])
    func `fails if the run ends unconfirmed meanwhile`(state: String) async {
        let open = run("running")
        // The run is open for the first look, the kill and one poll, and has ended at the next.
        let fake = master(open, open, open, run(state, unconfirmed: Self.doubt))
        #expect(await fake.rota("kill", id, "--wait", "--yes") == .unconfirmed)
        #expect(!fake.output.contains("has ended"))
    }

    /// One id and several ids take different paths through the command.
    @Test(arguments: [Canned.runID, "\(Canned.runID) 01JD8ZQ4V0000000000000000C"])
    func `also waits for a run that takes over the Pod meanwhile`(ids: String) async {
        let next = "01JD8ZQ4V0000000000000000B"
        let handedOn = run("lost").dropLast() + #","successor":"\#(next)"}"#
        let isOrdered = Mutex(false)
        let fake = FakeSystem(answer: { call in
            if call.method == "POST" { isOrdered.withLock { $0 = true } }
            guard isOrdered.withLock({ $0 }) else { return Canned.json(run("running")) }
            let successor = run("lost", unconfirmed: Self.doubt, id: next)
            return Canned.json(call.url.hasSuffix(next) ? successor : String(handedOn))
        })
        #expect(await fake.rota(line: "kill \(ids) --wait --yes") == .unconfirmed)
        // Both runs lead to the same successor, which is reported once.
        #expect(fake.errors.contains("Run \(next) is lost") && !fake.errors.contains("1 more"))
    }

    @Test(arguments: ["running", "succeeded"])
    func `of several runs fails if one has already ended unconfirmed`(otherState: String) async {
        let other = "01JD8ZQ4V0000000000000000B"
        let lost = run("lost", unconfirmed: Self.doubt)
        let fake = master(lost, run(otherState, id: other), run("killed", id: other))
        #expect(await fake.rota("kill", id, other, "--wait", "--yes") == .unconfirmed)
        #expect(fake.errors.contains("Run \(id) is lost"))
    }

    @Test func `names no exit status for a run that has none`() async {
        let fake = master(run("running"), run("running"), run("running"), run("lost"))
        #expect(await fake.rota("kill", id, "--wait", "--yes") == .done)
        #expect(fake.output.hasSuffix("has ended: lost\n"))
    }

    @Test func `succeeds for a lost run only if a master says that it is confirmed`() async {
        #expect(await master(run("lost")).rota("kill", id, "--wait") == .done)
        let old = master(run("lost", unconfirmed: nil))
        #expect(await old.rota("kill", id, "--wait") == .unconfirmed)
        #expect(old.errors.contains("Node n2 has not confirmed"))
        #expect(await master(run("killed", unconfirmed: nil)).rota("kill", id, "--wait") == .done)
    }

    @Test(arguments: [
        (Reasons.endings.survivedKill().text, "still running on n2"),
        (Reasons.endings.handlerUnconfirmed().text, "application has not confirmed"),
    ])
    func `uses the reason if the master is too old to confirm`(note: String, words: String) async {
        let killed = run("killed", unconfirmed: nil)
            .replacing(#""reason":"""#, with: #""reason":"killed by li; \#(note)""#)
        let old = master(killed)
        #expect(await old.rota("kill", id, "--wait") == .unconfirmed)
        #expect(old.errors.contains(words))
    }

    @Test func `is ordered for a lost run that no node has taken over yet`() async {
        let closed = run("lost", unconfirmed: Self.doubt)
        // This removes the time at which the run finished.
        let fake = master(closed.replacing(#""2026-11-20T11:55:31.100Z""#, with: "null"))
        #expect(await fake.rota("kill", id, "--wait", "--yes") == .unconfirmed)
        #expect(fake.calls.filter { $0.method == "POST" }.count == 1)
    }

    @Test(arguments: [("null", ExitCode.done), (doubt, .unconfirmed)])
    func `considers every shard of a chain`(unconfirmed: String, code: ExitCode) async {
        let part = "01JD8ZQ4V0000000000000000B"
        let tree = """
            {"instant":"2026-11-20T11:55:00Z","items":[{"name":"etl","state":"killed"},\
            {"name":"parts","state":"killed"},{"name":"of-another-chain"}]}
            """
        let parts = Canned.list(Canned.run("succeeded"), Canned.run("lost", id: part))
        let fake = FakeSystem(
            answer: Canned.routes([
                "POST /v1/runs/\(id)/tree:kill": Canned.json(#"{"jobs":["etl"]}"#),
                "GET /v1/runs/\(id)/tree": Canned.json(tree),
                "GET /v1/jobs/etl/runs": Canned.json(Canned.list(Canned.run("killed"))),
                "GET /v1/jobs/parts/runs": Canned.json(parts),
                "GET /v1/runs/\(id)": Canned.json(run("killed")),
                "GET /v1/runs/\(part)": Canned.json(
                    run("lost", unconfirmed: unconfirmed, id: part)
                ),
            ])
        )
        #expect(await fake.rota("kill", id, "--graph", "--wait", "--yes") == code)
        #expect(fake.errors.contains("Run \(part) is lost") == (code == .unconfirmed))
    }
}

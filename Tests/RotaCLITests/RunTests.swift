import Platform
import RotaCLI
import Synchronization
import TestSupport
import Testing
import Vocabulary

/// Starting, following and ending runs, with masters whose answers change from call to call.
@Suite struct RunTests {
    private let id = Canned.runID

    /// A master that gives each route's responses in turn, and then repeats the last one.
    private func script(
        _ routes: [String: [ClientResponse]],
        chunks: [[String]] = []
    ) -> FakeSystem {
        let counts = Mutex<[String: Int]>([:])
        return FakeSystem(
            chunks: FakeSystem.inTurn(chunks),
            answer: { call throws(APITransportError) in
                let request = "\(call.method) \(call.url.dropFirst("http://m1".count))"
                guard
                    let key = routes.keys.filter({ request.hasPrefix($0) })
                        .max(by: { $0.count < $1.count }), let answers = routes[key]
                else { return Canned.missing }
                let index = counts.withLock { counts in
                    defer { counts[key, default: 0] += 1 }
                    return counts[key, default: 0]
                }
                return answers[min(index, answers.count - 1)]
            }
        )
    }

    private let succeeded = Canned.json(
        Canned.run("succeeded", exit: #"{"kind":"code","value":0}"#)
    )
    private let failed = Canned.json(Canned.run("failed", exit: #"{"kind":"code","value":3}"#))
    private let open = Canned.json(Canned.run("running"))
    private let pendingStart = Canned.json(
        #"{"trigger":7,"instant":"2026-11-20T12:00:00Z","run":null}"#,
        status: 201
    )
    private let none = Canned.json(Canned.list())

    @Test func `a run is waited for, and its end decides the exit code`() async throws {
        let good = script([
            "POST /v1/jobs/etl/runs": [pendingStart],
            "GET /v1/jobs/etl/runs": [none, none, Canned.json(Canned.list(Canned.run("running")))],
            "GET /v1/runs/\(id)": [open, succeeded],
        ])
        #expect(await good.rota("job", "run", "etl") == .done)
        #expect(await good.rota("job", "run", "etl", "--wait") == .done)
        let bad = script([
            "POST /v1/jobs/etl/runs": [pendingStart],
            "GET /v1/jobs/etl/runs": [Canned.json(Canned.list(Canned.run("running")))],
            "GET /v1/runs/\(id)": [open, failed],
        ])
        #expect(await bad.rota("job", "run", "etl", "--wait") == .runFailed)
        let never = script([
            "POST /v1/jobs/etl/runs": [pendingStart], "GET /v1/jobs/etl/runs": [none],
        ])
        #expect(await never.rota("job", "run", "etl", "--wait", "--timeout", "1s") == .timedOut)
        try expectGolden(
            good.transcript + bad.transcript + never.transcript,
            named: "job-run.txt"
        )
    }

    @Test func `a run that is tried again is waited for until its last attempt`() async {
        let second = "01JD8ZQ4V0000000000000000B"
        let first = Canned.json(Canned.list(Canned.run("failed")))
        let later = Canned.run("succeeded", id: second, attempt: 2)
        let start = """
            {"id":8,"job":"etl","instant":"2026-11-20T11:55:00Z","attempt":2,"waits":"a second"}
            """
        let routes = [
            "POST /v1/jobs/etl/runs": [pendingStart],
            "GET /v1/runs/\(id)": [failed], "GET /v1/runs/\(second)": [Canned.json(later)],
        ]
        let waits = script(
            routes.merging([
                "GET /v1/jobs/etl/runs": [first, first, Canned.json(Canned.list(later))],
                "GET /v1/triggers": [Canned.json(Canned.list(start))],
            ]) { $1 }
        )
        #expect(await waits.rota("job", "run", "etl", "--wait") == .done)
        #expect(waits.transcript.contains("attempt 1 failed, exit 3; waiting a second"))
        // Attempt 2 is claimed between the reads of runs and of starts, so neither shows it.
        let quick = script(
            routes.merging([
                "GET /v1/jobs/etl/runs": [first, first, Canned.json(Canned.list(later))],
                "GET /v1/triggers": [none],
            ]) { $1 }
        )
        #expect(await quick.rota("job", "run", "etl", "--wait") == .done)
        // No further attempt is waiting or ever appears, so the failure is final.
        let last = script(
            routes.merging([
                "GET /v1/jobs/etl/runs": [first], "GET /v1/triggers": [none],
            ]) { $1 }
        )
        #expect(await last.rota("job", "run", "etl", "--wait") == .runFailed)
    }

    @Test func `pending starts are listed and cancelled`() async {
        let start =
            #"{"id":8,"job":"etl","instant":"2026-11-20T11:55:00Z","cause":"manual","#
            + #""cause_detail":"ann","waits":"for a node to claim it"}"#
        let fake = script([
            "GET /v1/triggers?limit": [Canned.json(Canned.list(start))],
            "GET /v1/triggers?job=etl": [none],
            "DELETE /v1/triggers/8": [Canned.json(Canned.list(start))],
            "DELETE /v1/jobs/etl/triggers": [Canned.json(Canned.list(start, start))],
        ])
        #expect(await fake.rota("run", "list", "--state", "waiting") == .done)
        #expect(fake.output.contains("manual ann"))
        #expect(await fake.rota("run", "list", "--state", "waiting", "-o", "name") == .done)
        #expect(fake.output.hasSuffix("start/8\n"))
        #expect(await fake.rota("run", "list", "--state", "waiting", "--job", "etl") == .done)
        #expect(fake.transcript.contains("Nothing is waiting to start."))
        #expect(await fake.rota("run", "list", "--state", "waiting,failed") == .usage)
        #expect(await fake.rota("kill", "start/8", "--yes") == .done)
        #expect(await fake.rota("job", "cancel", "etl") == .done)
        #expect(fake.output.hasSuffix("job/etl: 2 starts cancelled\n"))
    }

    @Test func `many starts are cancelled in batches, with progress on a terminal`() async {
        let fake = script([
            "DELETE /v1/jobs/etl/triggers?limit": [
                Canned.json(#"{"items":[{"id":1},{"id":2}],"left":1}"#),
                Canned.json(#"{"items":[{"id":3}],"left":0}"#),
            ]
        ])
        fake.state.withLock { $0.terminals = [.errors] }
        #expect(await fake.rota("job", "cancel", "etl") == .done)
        #expect(fake.state.withLock(\.errors).contains("job/etl: 2 cancelled, 1 left"))
        #expect(fake.output.hasSuffix("job/etl: 3 starts cancelled\n"))
    }

    @Test func `cancelling starts terminates although more keep coming`() async {
        // The first response sets the target: one cancelled start and two left make three.
        let fake = FakeSystem(answer: { _ in Canned.json(#"{"items":[{"id":1}],"left":2}"#) })
        #expect(await fake.rota("job", "cancel", "etl") == .done)
        #expect(fake.errors.contains("2 more starts arrived during the cancellation"))
        #expect(fake.output.hasSuffix("job/etl: 3 starts cancelled\n"))
    }

    @Test func `a master without batch support cancels all starts at once`() async {
        let refusal = #"{"status":400,"detail":"There is no parameter `limit` here."}"#
        let fake = FakeSystem(
            answer: Canned.routes([
                "DELETE /v1/jobs/etl/triggers?limit": ClientResponse(
                    status: 400,
                    body: Array(refusal.utf8)
                ),
                "DELETE /v1/jobs/etl/triggers": Canned.json(#"{"items":[{"id":1},{"id":2}]}"#),
            ])
        )
        #expect(await fake.rota("job", "cancel", "etl") == .done)
        #expect(fake.output.hasSuffix("job/etl: 2 starts cancelled\n"))
    }

    @Test func `a list says so if retention has removed older runs`() async throws {
        let list = #"{"items":[],"next":null,"trimmed_by":"keep.runs=100"}"#
        let fake = script(["GET /v1/runs": [Canned.json(list)]])
        #expect(await fake.rota("run", "list", "--job", "often", "--state", "failed") == .done)
        #expect(fake.transcript.contains("Older runs are no longer kept: keep.runs is 100."))
        #expect(fake.output.isEmpty)
        let whole = script(["GET /v1/runs": [none]])
        #expect(await whole.rota("run", "list", "--job", "often") == .done)
        #expect(!whole.transcript.contains("Older"))
    }

    @Test func `following resumes after an interruption, and no line is repeated or lost`()
        async throws
    {
        func line(_ offset: Int, _ text: String, _ stream: String = "out") -> String {
            """
            {"o":\(offset),"t":"2026-11-20T12:00:0\(offset % 10)Z","s":"\(stream)","l":"\(text)"}

            """
        }
        let fake = script(
            [
                "POST /v1/jobs/etl/runs": [pendingStart],
                "GET /v1/jobs/etl/runs": [Canned.json(Canned.list(Canned.run("running")))],
                "GET /v1/runs/\(id)": [succeeded],
                "GET /v1/runs/\(id)/log": [Canned.json("")],
            ],
            chunks: [
                // Each inner array is one connection, which "CUT" breaks. A new connection sends
                // the lines at the last offset again, and those must not be printed twice.
                // The first connection delivers the line "two" split over two chunks.
                [line(0, "one") + line(3, "two").dropLast(7), "\"two\"}\n" + line(6, ""), "CUT"],
                // Empty lines share an offset where newlines are not counted.
                [
                    line(6, "") + line(6, "") + line(6, "three"),
                    line(11, "four", "err") + "{\"o\":15,",
                ],
                ["CUT"],
                [
                    line(11, "four", "err") + line(15, "ended by a kill", "note"),
                    "{\"end\":true}\n",
                ],
            ]
        )
        #expect(await fake.rota("job", "run", "etl", "--follow") == .done)
        #expect(
            fake.output == """
                one
                two


                three
                four
                -- ended by a kill

                """
        )
        try expectGolden(fake.transcript, named: "job-follow.txt")
    }

    @Test func `a log that never comes back is abandoned`() async {
        let fake = script(
            ["GET /v1/runs/\(id)/log": [Canned.json("")]],
            chunks: Array(repeating: ["CUT"], count: 1_000)
        )
        #expect(await fake.rota("run", "logs", id, "-f") == .unreachable)
    }

    @Test func `a truncated log does not look complete`() async {
        let line = "{\"o\":0,\"t\":\"2026-11-20T12:00:00Z\",\"s\":\"out\",\"l\":\"a\"}\n"
        let whole = line + "{\"next\":2,\"end\":4,\"complete\":true}\n"
        // The second page has no end, as of a master that was stopped.
        let short = script([
            "GET /v1/runs/\(id)/log?offset=0": [Canned.json(whole)],
            "GET /v1/runs/\(id)/log?offset=2": [Canned.json("")],
        ])
        #expect(await short.rota("run", "logs", id) == .unreachable)
        #expect(short.output == "a\n")
        #expect(
            short.transcript.contains(
                "The download of the log of run \(id) was cut off at or after byte 2"
            )
        )
        let broken = FakeSystem(answer: { _ throws(APITransportError) in throw .cut("reset") })
        #expect(await broken.rota("run", "logs", id) == .unreachable)
        #expect(broken.transcript.contains("The master's response was cut off"))
    }

    @Test func `logs are read page by page, from a run or a job's newest`() async throws {
        func page(_ from: Int, _ next: Int) -> ClientResponse {
            var text = ""
            for number in from..<next {
                let stream = number % 3 == 0 ? "err" : "out"
                text += """
                    {"o":\(number),"t":"2026-11-20T12:00:00Z","s":"\(stream)","l":"\(number)"}

                    """
            }
            return Canned.json(
                text + "{\"next\":\(next),\"end\":9,\"complete\":true,\"missing\":[2,3]}\n"
            )
        }
        let routes = [
            "GET /v1/runs?job=etl": [Canned.json(Canned.list(Canned.run("succeeded")))],
            "GET /v1/runs?job=none": [none],
            "GET /v1/runs/\(id)/log?offset=0": [page(0, 5)],
            "GET /v1/runs/\(id)/log?offset=5": [page(5, 9)],
            // The last 64 KiB are all of it.
            "GET /v1/runs/\(id)/log?offset=-": [page(0, 9)],
        ]
        let fake = script(routes)
        await fake.rota("run", "logs", "etl")
        await fake.rota("run", "logs", id, "-n", "2", "-t")
        await fake.rota("run", "logs", id, "--stderr", "-q")
        await fake.rota("run", "logs", "none")
        await fake.rota("run", "logs", "01JD8ZQ4V0000000000000000B")
        // A page is asked for while the one before is printed, so the two have no order.
        let lines = fake.transcript.split(separator: "\n", omittingEmptySubsequences: false)
        // The requests, which begin with `>>`, are therefore moved to the front.
        let apart = lines.filter { $0.hasPrefix(">>") } + lines.filter { !$0.hasPrefix(">>") }
        try expectGolden(apart.joined(separator: "\n"), named: "run-logs.txt")
    }

    @Test func `a kill is requested, ordered and confirmed`() async throws {
        let fake = script([
            "GET /v1/runs/\(id)": [
                open, open, open, open, open,
                Canned.json(Canned.run("killed", exit: #"{"kind":"signal","value":15}"#)),
            ],
            "POST /v1/runs/\(id):kill": [open], "POST /v1/runs/\(id):retry": [pendingStart],
        ])
        // Each kill reads the run once, and the first two are not confirmed. The fourth waits, and
        // reads it twice more until it is killed. The fifth finds that it has ended already.
        #expect(await fake.rota("kill", id) == .refused)
        fake.state.withLock { state in
            state.terminals = [.input, .errors]
            state.input = Array("no\n".utf8)
        }
        #expect(await fake.rota("kill", id, "--color=never") == .refused)
        fake.state.withLock { $0.terminals = [] }
        #expect(await fake.rota("run", "kill", id, "--yes", "--grace", "5s") == .done)
        #expect(await fake.rota("kill", id, "--yes", "--wait") == .done)
        #expect(await fake.rota("kill", id, "--yes", "--wait") == .done)
        await fake.rota("run", "retry", id)
        try expectGolden(fake.transcript, named: "kill.txt")
    }

    @Test func `--failed and --since stand for states and a time`() async {
        let fake = FakeSystem(answer: { _ in Canned.json(Canned.list([])) })
        #expect(await fake.rota(line: "run list --failed --since 1d") == .done)
        let url = fake.state.withLock { $0.calls.first?.url }
        #expect(
            url?.contains("state=failed%2Clost%2Ctimed-out&from=2026-11-19T12%3A00%3A00Z") == true
        )
        #expect(await fake.rota(line: "run list --since 1d --from 2026-01-01") == .usage)
    }

    @Test func `runs are listed and shown`() async throws {
        let fake = script([
            "GET /v1/runs?": [
                Canned.json(
                    Canned.list(
                        Canned.run("running"),
                        Canned.run("lost"),
                        Canned.run("failed", exit: #"{"kind":"code","value":3}"#)
                    )
                )
            ],
            "GET /v1/runs/\(id)": [failed],
        ])
        await fake.rota("run", "list", "--job", "etl/x", "--state", "failed", "-n", "3")
        await fake.rota("run", "list", "-o", "wide")
        await fake.rota("run", "show", id)
        await fake.rota("run", "show", id, "-o", "name")
        try expectGolden(fake.transcript, named: "runs.txt")
    }
}

import RotaCLI
import Synchronization
import Testing

/// `rota job run --wait` while its start, or the retry of its run, is not a run yet.
@Suite struct `Starts that are waited for` {
    private static let runs = "GET /v1/jobs/etl/runs"
    private static let starts = "GET /v1/triggers"
    private static let graph = "GET /v1/jobs/etl/graph"
    private static let second = "01JD8ZQ4V0000000000000000B"

    private let unavailable = Canned.problem(503, "The store cannot be reached")
    private let empty = Canned.json(Canned.list())
    /// The lists of runs with the failed first attempt, and with its successful retry.
    private let first = Canned.json(Canned.list(Canned.run("failed")))
    private let retried = Canned.json(Canned.list(Canned.run("succeeded", id: second, attempt: 2)))

    /// Gives each route's answers in turn, the last one for ever.
    private func master(_ answers: [String: [ClientResponse]]) -> FakeSystem {
        let always = [
            "POST /v1/jobs/etl/runs": [
                Canned.json(#"{"trigger":7,"instant":"2026-11-20T11:55:00Z"}"#, status: 201)
            ],
            "GET /v1/runs/\(Canned.runID)": [Canned.json(Canned.run("failed"))],
            "GET /v1/runs/\(Self.second)": [Canned.json(Canned.run("succeeded", id: Self.second))],
        ]
        let left = Mutex(always.merging(answers) { $1 })
        return FakeSystem(answer: { call throws(APITransportError) in
            let route =
                "\(call.method) \(call.url.dropFirst("http://m1".count).prefix { $0 != "?" })"
            return left.withLock { left in
                guard let answers = left[route] else { return Canned.missing }
                if answers.count > 1 { left[route] = Array(answers.dropFirst()) }
                return answers[0]
            }
        })
    }

    private func wait(_ system: FakeSystem) async -> ExitCode {
        await system.rota("job", "run", "etl", "--wait", "--timeout", "10m")
    }

    /// The job's graph, in which it has `state` and no run.
    private func step(_ state: String) -> ClientResponse {
        Canned.json(Canned.list(#"{"name":"etl","state":"\#(state)","run":null}"#))
    }

    @Test func `several are all started, then all waited for, and one failure counts`() async {
        let answers = [
            "GET /v1/jobs/etl": [Canned.json(Canned.job("etl"))],
            "GET /v1/jobs/b": [Canned.json(Canned.job("b"))],
            "POST /v1/jobs/b/runs": [Canned.json(#"{"run":"\#(Self.second)"}"#, status: 201)],
            Self.runs: [first], Self.starts: [empty],
        ]
        // `people` gets the default output, and `program` below only the names of the runs.
        let people = master(answers)
        #expect(await people.rota(line: "job run etl b --wait") == .runFailed)
        #expect(people.calls.map(\.method).prefix(4) == ["GET", "GET", "POST", "POST"])
        #expect(
            people.errors.contains("✕ job/etl failed") && people.errors.contains("✓ job/b succ")
        )
        let program = master(answers)
        await program.rota(line: "job run etl b --wait -o name")
        #expect(program.output == "run/\(Canned.runID)\nrun/\(Self.second)\n")
    }

    @Test func `an unanswered request does not rule out a retry`() async {
        // While either the runs or the starts cannot be listed, the wait for the retry goes on.
        let noRuns = master([
            Self.runs: [first, unavailable, unavailable, unavailable, retried],
            Self.starts: [empty],
        ])
        #expect(await wait(noRuns) == .done)
        let noStarts = master([
            Self.runs: [first, first, first, first, retried], Self.starts: [unavailable],
        ])
        #expect(await wait(noStarts) == .done)
    }

    @Test func `the wait times out although another request is answered`() async {
        #expect(
            await wait(master([Self.runs: [first], Self.starts: [unavailable]])) == .unreachable
        )
    }

    @Test func `a start that was cancelled ends the wait`() async {
        let system = master([
            Self.runs: [empty], Self.starts: [empty], Self.graph: [step("not-run")],
        ])
        #expect(await wait(system) == .runFailed)
        #expect(system.errors.contains("its start was cancelled"))
    }

    @Test func `the deletion of its job ends the wait`() async {
        // Routes without an answer here respond with 404, as the job's do after its deletion.
        #expect(await wait(master([Self.runs: [empty]])) == .notFound)
    }

    @Test func `a start that succeeds without a run is done, even if that is learned late`() async {
        // A job that turns out to have zero shards has no run; only the graph shows its outcome.
        let system = master([
            Self.runs: [empty], Self.starts: [empty], Self.graph: [unavailable, step("succeeded")],
        ])
        #expect(await wait(system) == .done)
    }

    @Test func `a start that may still be pending is not mistaken for cancelled`() async {
        // The awaited start has the id 7. `listed` has it; `cut` is truncated without it.
        let listed = Canned.list(#"{"id":7,"instant":"2026-11-20T11:55:00Z","attempt":1}"#)
        let cut = #"{"items":[{"id":6,"instant":"2026-11-20T11:00:00Z"}],"more":true}"#
        let inconclusiveAnswers: [[String: [ClientResponse]]] = [
            [Self.starts: [Canned.json(listed)]],
            [Self.starts: [Canned.json(cut)]],
            [Self.starts: [unavailable]],
            [Self.starts: [empty], Self.graph: [step("waiting")]],
            // Release 0.1.0 lists no starts.
            ["GET /v1/jobs/etl": [Canned.json(Canned.job("etl"))]],
        ]
        // The run appears only after 30 polls, while the graph suggests a cancelled start.
        let late = [
            Self.runs: Array(repeating: empty, count: 30) + [retried],
            Self.graph: [step("not-run")],
        ]
        for doubt in inconclusiveAnswers {
            let system = master(late.merging(doubt) { $1 })
            #expect(await wait(system) == .done, "\(system.errors)")
        }
    }
}

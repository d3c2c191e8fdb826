import Platform
import RotaCLI
import Synchronization
import Testing
import Vocabulary

/// Following a log across failures, deadlines, and the summary of a search.
@Suite struct LogTests {
    private let id = Canned.runID

    /// A master that answers with `failure` if the number of the call, from 0, is in `calls`.
    private final class FlakyMaster: Sendable {
        private let number = Mutex(0)
        let calls: Range<Int>
        let failure: @Sendable () throws(APITransportError) -> ClientResponse

        init(
            calls: Range<Int>,
            _ failure: @escaping @Sendable () throws(APITransportError) -> ClientResponse
        ) {
            self.calls = calls
            self.failure = failure
        }

        func answer(_ good: ClientResponse) throws(APITransportError) -> ClientResponse {
            let number = number.withLock { number in
                defer { number += 1 }
                return number
            }
            return calls.contains(number) ? try failure() : good
        }
    }

    private static func line(_ offset: Int, _ text: String) -> String {
        "{\"o\":\(offset),\"t\":\"2026-11-20T12:00:00Z\",\"s\":\"out\",\"l\":\"\(text)\"}\n"
    }

    private let pendingStart = Canned.json(
        #"{"trigger":7,"job":"etl","instant":"2026-11-20T12:00:00Z","run":null}"#,
        status: 201
    )

    /// A master with one run in the state `run`, whose log requests get `chunks` in turn.
    ///
    /// The chunk "CUT" breaks the connection, and "HANG" waits until the request times out.
    private func following(
        _ trouble: FlakyMaster,
        run: String = "succeeded",
        chunks: [[String]]
    ) -> FakeSystem {
        let (pendingStart, id) = (pendingStart, id)
        return FakeSystem(
            chunks: FakeSystem.inTurn(chunks),
            answer: { call throws(APITransportError) in
                if call.method == "POST" { return pendingStart }
                if call.url.contains("/log?") { return try trouble.answer(Canned.json("")) }
                if call.url.contains("/v1/runs/\(id)") {
                    return Canned.json(Canned.run(run, exit: #"{"kind":"code","value":0}"#))
                }
                return Canned.json(Canned.list(Canned.run("running")))
            }
        )
    }

    @Test func `ranges are printed verbatim, and a truncated one is not mistaken for the end`()
        async
    {
        // `o` is an offset and `s` a stream. A line has its text in `l`; a range announces `n` raw
        // bytes, here `{"n":1}`, a newline and `x`, which must not be parsed as JSON.
        let body = """
            {"o":0,"s":"out","n":9}
            {"n":1}
            x{"o":9,"s":"note","l":""}
            {"o":10,"s":"note","l":"killed"}
            {"next":17,"end":17}

            """
        let whole = FakeSystem(answer: { _ in Canned.json(body) })
        #expect(await whole.rota("run", "logs", id) == .done)
        #expect(whole.output == "{\"n\":1}\nx\n-- killed\n")
        // The response ends inside the nine bytes that its first line announces.
        let cut = FakeSystem(answer: { _ in Canned.json(String(body.prefix(28))) })
        #expect(await cut.rota("run", "logs", id) == .unreachable)
    }

    @Test func `the wait timeout ends a stream that stays open`() async {
        let none = FlakyMaster(calls: 0..<0) { () throws(APITransportError) in throw .cut("never") }
        let fake = following(none, run: "running", chunks: [[Self.line(0, "one"), "HANG"]])
        let code = await fake.rota("job", "run", "etl", "--follow", "--timeout", "5s")
        #expect(code == .timedOut)
        #expect(fake.state.withLock { $0.waited } <= .seconds(6))
        #expect(fake.output == "one\n")
        #expect(fake.errors.contains("run \(id) is still running"))
    }

    @Test func `a log is resumed once its master is back`() async {
        // Status 0 stands for a refused connection.
        for status in [0, 503] {
            // The first stream is cut, three requests fail, and the fifth gets the rest.
            let trouble = FlakyMaster(calls: 1..<4) { () throws(APITransportError) in
                guard status > 0 else { throw .unreachable("refused") }
                return Canned.problem(status, "Starting")
            }
            let chunks = [
                [Self.line(0, "one"), "CUT"], [Self.line(3, "two"), "{\"end\":true}\n"],
            ]
            let fake = following(trouble, chunks: chunks)
            #expect(await fake.rota("job", "run", "etl", "--follow") == .done, "\(status)")
            #expect(fake.output == "one\ntwo\n")
            let again = FlakyMaster(calls: 1..<4, trouble.failure)
            let logs = following(again, chunks: chunks)
            #expect(await logs.rota("run", "logs", id, "-f") == .done, "\(status)")
            #expect(logs.output == "one\ntwo\n")
        }
    }

    @Test func `a master that was never reached fails at once, a lost one after a timeout`() async {
        let never = FlakyMaster(calls: 0..<1_000) { () throws(APITransportError) in
            throw .unreachable("refused")
        }
        let fake = following(never, chunks: [])
        #expect(await fake.rota("run", "logs", id, "-f") == .unreachable)
        #expect(fake.calls.count == 1)
        let lost = FlakyMaster(calls: 1..<1_000, never.failure)
        let other = following(lost, chunks: [[Self.line(0, "one"), "CUT"]])
        #expect(await other.rota("run", "logs", id, "-f") == .unreachable)
        // Once a master has answered, the client gives up after 60 failures in a row.
        #expect((50...70).contains(other.calls.count))
    }

    @Test func `another master is asked for a log that the first cannot show`() async {
        let line = Self.line(0, "one") + "{\"end\":true}\n"
        let fake = FakeSystem(
            environment: ["ROTA_URL": "http://m1,http://m2"],
            chunks: { $0.url.hasPrefix("http://m2") ? [line] : [] },
            answer: { call throws(APITransportError) in
                call.url.hasPrefix("http://m2")
                    ? Canned.json("") : Canned.problem(503, "Not ready")
            }
        )
        #expect(await fake.rota("run", "logs", id, "-f") == .done)
        #expect(fake.output == "one\n")
    }

    @Test func `waiting for the end survives a master's restart, but not its own timeout`() async {
        let (pendingStart, id) = (pendingStart, id)
        let running = Canned.json(Canned.list(Canned.run("running")))
        func waiting(_ trouble: FlakyMaster) -> FakeSystem {
            FakeSystem(answer: { call throws(APITransportError) in
                if call.method == "POST" { return pendingStart }
                guard call.url.contains("/v1/runs/\(id)") else { return running }
                return try trouble.answer(
                    Canned.json(Canned.run("succeeded", exit: #"{"kind":"code","value":0}"#))
                )
            })
        }
        let refusal: @Sendable () throws(APITransportError) -> ClientResponse = {
            () throws(APITransportError) in throw .unreachable("refused")
        }
        let short = waiting(FlakyMaster(calls: 0..<3, refusal))
        #expect(await short.rota("job", "run", "etl", "--wait") == .done)
        let bounded = waiting(FlakyMaster(calls: 0..<1_000, refusal))
        #expect(await bounded.rota("job", "run", "etl", "--wait", "--timeout", "9s") == .timedOut)
        #expect(bounded.state.withLock { $0.waited } <= .seconds(9))
        let long = waiting(FlakyMaster(calls: 0..<1_000, refusal))
        #expect(await long.rota("job", "run", "etl", "--wait") == .unreachable)
    }

    @Test func `a search reports what it has scanned`() async {
        /// A master that returns one hit for each of `streams`, out of `count` matches in all.
        func hits(_ streams: [String], count: Int) -> FakeSystem {
            let lines = streams.enumerated().map { number, stream in
                #"{"o":\#(number),"t":"2026-11-20T12:00:00Z","s":"\#(stream)","l":"x\#(number)"}"#
            }
            let answer = """
                {"count":\(count),"end":99,"hits":[\(lines.joined(separator: ","))]}
                """
            return FakeSystem(answer: { _ throws(APITransportError) in Canned.json(answer) })
        }
        let whole = hits(["out", "err", "out"], count: 3)
        await whole.rota("run", "logs", id, "--grep", "x", "--stderr")
        #expect(whole.output == "x1\n")
        #expect(whole.errors.isEmpty)
        let other = hits(["out", "out"], count: 2)
        await other.rota("run", "logs", id, "--grep", "x", "--stderr")
        #expect(
            other.errors
                == "No line of standard error contains this text; 2 lines on other streams do.\n"
        )
        let much = hits(["out", "err"], count: 5_000)
        await much.rota("run", "logs", id, "--grep", "x", "--stderr")
        #expect(much.output == "x1\n")
        #expect(
            much.errors == """
                (5000 lines match across all streams; of the first 2, 1 is on the selected stream)
                  To see all matches: rota run logs \(id) --stderr | grep -F -e x

                """
        )
        let plain = hits(["out", "err"], count: 5_000)
        await plain.rota("run", "logs", id, "--grep", "x")
        #expect(plain.errors == "(the first 2 of 5000 lines)\n")
    }
}

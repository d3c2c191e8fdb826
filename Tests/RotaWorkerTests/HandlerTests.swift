import RotaWorker
import Testing

@Suite struct `A worker without a node` {
    private struct Month: Codable { let month: String }

    private let worker = Worker("billing") {
        On("close") { (month: Month, run: Run) in
            run.logger.info("closing \(month.month)")
            run.progress(140, "two\nlines")
            run.set("pages", 40)
        }
        On("quote") { run in run.log("::set a=1\r\n::set b=2") }
        for name in ["a", "b"] { On(name) { _ in throw Skip(name) } }
    }

    @Test func `passes a handler its payload, and keeps what it reports`() async throws {
        let run = try await worker.test("close", Month(month: "2026-11"))
        // Progress is capped at 100, and its text is put on one line.
        #expect(run.output == "closing 2026-11\n::progress 100 two lines\n::set pages=40\n")
        #expect(run.results == ["pages": "40"])
    }

    @Test func `does not mistake logged text for a result`() async throws {
        let run = try await worker.test("quote")
        // A leading space keeps each line from being read as a command.
        #expect(run.output == " ::set a=1\r\n ::set b=2\n" && run.results.isEmpty)
    }

    @Test func `throws what the handler throws`() async {
        await #expect(throws: Skip("b")) { try await worker.test("b") }
        await #expect(throws: WorkerError.self) { try await worker.test("c") }
    }

    @Test func `fails permanently on a payload of another type`() async {
        let failure = await #expect(throws: Failed.self) { try await worker.test("close", 7) }
        #expect(failure?.retry == .never)
    }

    @Test func `keeps at most 4 MiB of lines, and says so once`() async throws {
        let line = String(repeating: "x", count: 1 << 20)
        let run = try await Worker("a") { On("talk") { run in for _ in 0..<9 { run.log(line) } } }
            .test("talk")
        let lengths: [Int] = run.output.utf8.split(separator: 0x0A).map(\.count)
        // Three lines fit with their newlines. The last 27 bytes are "… lines were dropped here".
        #expect(lengths == [line.utf8.count, line.utf8.count, line.utf8.count, 27])
    }

    @Test func `says how to get a token`() async {
        let error = await #expect(throws: WorkerError.self) {
            try await worker.run(at: Connection(token: ""))
        }
        #expect(error?.description.hasSuffix("--role worker --app billing") == true)
    }
}

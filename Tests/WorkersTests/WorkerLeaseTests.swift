import Testing
import Vocabulary
import Workers

@Suite struct `The lease of a run in a worker` {
    private var lease = WorkerLease(app: billing, fence: FencingToken(42), at: at(0))

    @discardableResult
    private mutating func receiveReport(
        _ report: WorkReport,
        _ seconds: Double = 1
    ) -> WorkerLease.Outcome {
        lease.handle(report.items[0], from: report.worker, at: at(seconds))
    }

    @Test mutating func `lets only the first worker that asks start, even if it asks again`()
        throws
    {
        #expect(receiveReport(try report("a", "started")).response == ["go": true])
        #expect(receiveReport(try report("a", "started")).response == ["go": true])
        #expect(receiveReport(try report("b", "started")).response == WorkResponse.refusal)
        #expect(receiveReport(try report("b", "succeeded")).end == nil)
    }

    @Test mutating func `refuses another fence, another tenant, and an end without a start`() throws
    {
        #expect(
            receiveReport(try report("a", "started", ["fence": 41])).response
                == WorkResponse.refusal
        )
        #expect(
            receiveReport(try report("a", "started", tenant: "other")).response
                == WorkResponse.refusal
        )
        #expect(receiveReport(try report("a", "succeeded")).end == nil)
        // `expiry` is the outcome if the lease runs out; a run that nobody started is given back.
        #expect(lease.expiry.state == .returned)
    }

    @Test mutating func `is not renewed after 30 s of silence, but takes an end while it is open`()
        throws
    {
        receiveReport(try report("a", "started"), 1)
        // The number is the time in seconds, so the silences last 29.9 s and then 30.1 s.
        #expect(receiveReport(try report("a", "running"), 30.9).response == ["go": true])
        #expect(receiveReport(try report("a", "running"), 61).response == WorkResponse.refusal)
        #expect(lease.expiry.state == .lost)
        #expect(receiveReport(try report("a", "succeeded"), 61).end?.state == .succeeded)
    }

    @Test mutating func `returns a run that a planned stop has cancelled`() throws {
        receiveReport(try report("a", "started"))
        let end = receiveReport(try report("a", "cancelled", ["why": "stop"])).end
        #expect(end?.state == .returned && end?.retry == .zero)
        #expect(end?.reason?.code == Reasons.endings.workerStopped.code)
    }

    @Test mutating func `lets no leaving worker begin, even through another node`() throws {
        let forwarded = try WorkReport(forwarded: report("a", "started", leaving: true).value)
        #expect(receiveReport(forwarded).response == WorkResponse.refusal)
        #expect(receiveReport(try report("b", "started")).response == ["go": true])
    }

    /// `at` is the byte offset of `text` in the log, 0 by default; "é\n" has three bytes.
    @Test mutating func `accepts each byte of the log once`() throws {
        #expect(
            receiveReport(try report("a", "started", ["text": "é\n"])).output == Array("é\n".utf8)
        )
        #expect(
            receiveReport(try report("a", "running", ["text": "é\nb\n"])).output
                == Array("b\n".utf8)
        )
        #expect(receiveReport(try report("a", "running", ["at": 3, "text": "b\n"])).output == [])
    }

    @Test mutating func `forwards a kill, and lets no worker start after it`() throws {
        var unstarted = self
        receiveReport(try report("a", "started"))
        lease.cancel(because: "killed by li", grace: .seconds(2))
        #expect(
            receiveReport(try report("a", "running")).response == [
                "go": true, "cancel": "killed by li", "grace_ms": 2_000,
            ]
        )
        unstarted.lease.cancel(because: "killed by li", grace: .zero)
        #expect(
            unstarted.receiveReport(try report("a", "started")).response == WorkResponse.refusal
        )
    }

    @Test mutating func `lets a failure choose its retry`() throws {
        receiveReport(try report("a", "started"))
        // A `retry_ms` of -1 means no retry. The control character must not reach the reason.
        let end = receiveReport(try report("a", "failed", ["why": "no\u{1B}t so", "retry_ms": -1]))
            .end
        #expect(end?.state == .failed && end?.retry == .milliseconds(-1))
        #expect(end?.reason?.text.contains("\u{1B}") == false)
    }

    @Test(
        arguments: [["state": "done"], ["fence": -1], ["at": "0"], ["run": ""], ["retry_ms": -2]]
            as [[String: Value]]
    )
    func `is never told of a malformed report`(fault: [String: Value]) {
        let problem = #expect(throws: Problem.self) { try report("a", "failed", fault) }
        #expect(problem?.errors.first?.pointer == "#/runs/0/" + fault.keys.joined())
    }
}

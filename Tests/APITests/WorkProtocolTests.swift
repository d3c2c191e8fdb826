import API
import Fields
import Testing
import Vocabulary
import Workers

/// Nodes parse and encode worker messages without these payload types, so both must agree.
@Suite struct `The description of the worker protocol` {
    private let start = MonotonicInstant(sinceBoot: .zero)

    /// The documented example of a poll, as a node reads it; the tests expect its values.
    private func poll() throws -> WorkPoll {
        try WorkPoll(try #require(PollRequest.example), tenant: "acme")
    }

    private func item(_ state: WorkReport.State) throws -> WorkReport.Item {
        var report = try ReportRequest(checking: try #require(ReportRequest.example))
        report.isLeaving = false  // A leaving worker cannot ask to start a run.
        report.runs[0].state = OpenEnum(state)
        return try #require(try WorkReport(report.value, tenant: "acme").items.first)
    }

    @Test func `has the fields of a poll that a node reads`() throws {
        let poll = try poll()
        #expect(poll.worker.app == AppName("billing", in: "acme"))
        #expect(poll.worker.name == "web3/2117/8f3c" && poll.worker.build == 417)
        #expect(poll.slots.handlers == ["close-month"] && poll.slots.free == 4)
        #expect(poll.wait == .seconds(30))
    }

    @Test func `has the defaults of a poll that a node takes`() throws {
        let bare: Value = ["app": "billing", "worker": "w", "handlers": []]
        let described = try PollRequest(checking: bare)
        let read = try WorkPoll(bare, tenant: "acme")
        #expect(read.worker.build == described.worker.build && read.slots.free == described.free)
        #expect(read.wait == .milliseconds(described.waitMilliseconds))
    }

    @Test func `has the fields of a report that a node reads`() throws {
        let report = try WorkReport(try #require(ReportRequest.example), tenant: "acme")
        let item = try #require(report.items.first)
        #expect(report.isLeaving && item.state == .failed && item.fence == FencingToken(42))
        #expect(item.why == "the ledger is locked" && item.retry == .seconds(60))
    }

    @Test func `has every field that a report is answered with`() throws {
        let worker = try poll().worker
        var lease = WorkerLease(app: worker.app, fence: FencingToken(42), at: start)
        var answer = WorkResponse()
        let begun = lease.handle(try item(.started), from: worker, at: start)
        // The example report includes this progress, which becomes a line of output.
        #expect(begun.output == Array("::progress 40 pages\n".utf8))
        answer.runs["begun"] = begun.response
        lease.cancel(because: "killed by li", grace: .seconds(10))
        answer.runs["killed"] = lease.handle(try item(.running), from: worker, at: start).response
        answer.runs["ended"] = lease.handle(try item(.cancelled), from: worker, at: start).response
        answer.runs["refused"] = WorkResponse.refusal
        let view = try LeasesView(checking: answer.value)
        // A field that the description lacks would be refused above, or be missing here.
        #expect(view.value == answer.value)
        #expect(view.instructions["killed"]?.graceMilliseconds == 10_000)
        #expect(view.instructions["ended"]?.isResultAccepted == true)
    }

    @Test func `has every field that a node reports about a worker`() throws {
        var machine = OfferMachine()
        machine.open(try poll(), as: 1, at: start)
        let told = try #require(machine.view(of: "acme", at: start, .epoch).first)
        // The example poll declares 8 slots.
        #expect(try WorkerView(checking: told).value == told && told["slots"] == 8)
    }
}

@Suite struct `A worker` {
    @Test(arguments: [
        ("web3/2117/8f3c", true), ("web3", true), ("http://web3:9999/", true),
        ("web30/2117/8f3c", false), ("http://web30:9999/", false),
    ])
    func `is on the host that its name begins with`(name: String, isThere: Bool) {
        #expect(WorkerView { $0.name = name }.isOn("web3") == isThere)
    }
}

// The encoding of the messages between a node and its runner.

import Documents
import LockLease
import LogSink
import RunnerFixtures
import Testing
import Vocabulary

@testable import Runner

@Suite struct `The messages between a node and its runner` {
    @Test func `round-trip`() throws {
        let order = RunOrder.shell("exit 3") { spec in
            spec.timeout = .seconds(90)
            spec.retries.limit = 2
        }
        let requests: [RunnerRequest] = [
            .hello(ProtocolVersions(1...3), address: "h:1"), .hold(path: "/x y"), .trust(nil),
            .start(order),
            .trust(
                SessionTrust(
                    session: SessionID(9),
                    until: MonotonicInstant(sinceBoot: .nanoseconds(123_456_789)),
                    grace: .milliseconds(5_001)
                )
            ),
            .kill(order.kill(grace: .milliseconds(5))), .kill(order.kill()),
            .callback(3, order.grant.run, token: "t", CallbackOutcome(succeeded: true)),
            .ping(4),
            .recorded(order.grant.run), .stop(grace: .seconds(20)),
            .prune(LogRetention(age: .seconds(5), runsPerJob: 3, totalBytes: 9, now: .epoch)),
        ]
        for request in requests { #expect(RunnerRequest(line: request.line) == request) }
        var news: [RunnerEvent] = [
            .hello(ProtocolVersions(1...3)), .known(order), .ready, .stopped,
            .hostError("no processes"), .hostError(nil),
        ]
        news.append(.callback(3, isKnown: true))
        for exit in [nil, ExitStatus.code(3), .signal(9), .httpStatus(503)] {
            news.append(
                .report(
                    RunReport(order.grant, .failed, exit, RunEnding(legacyText: "why \"so\"\n"))
                )
            )
        }
        for item in news { #expect(RunnerEvent(line: item.line) == item) }
    }

    /// In that release, a node and a runner read only `version` from a greeting, and require 1.
    @Test func `are compatible with release 0.1.0 in both directions`() throws {
        let greeting = RunnerRequest.hello(runnerProtocolVersions, address: "h:1")
        #expect(try JSON.parse(greeting.line)["version"]?.integer == 1)
        #expect(
            try JSON.parse(RunnerEvent.hello(runnerProtocolVersions).line)["version"]?.integer == 1
        )
        let old = ProtocolVersions(1...1)
        let node = Array(#"{"address":"h:1","version":1,"word":"hello"}"#.utf8)
        #expect(RunnerRequest(line: node) == .hello(old, address: "h:1"))
        #expect(RunnerEvent(line: Array(#"{"version":1,"word":"hello"}"#.utf8)) == .hello(old))
        #expect(runnerProtocolVersions.common(with: old) == 1)
    }

    @Test(
        arguments: [
            (1...1, 1...3, 1), (1...3, 2...5, 3), (2...3, 1...1, nil), (4...5, 1...3, nil),
        ] as [(ClosedRange<Int64>, ClosedRange<Int64>, Int64?)]
    )
    func `use the newest version that both sides support`(
        _ ours: ClosedRange<Int64>,
        _ theirs: ClosedRange<Int64>,
        _ common: Int64?
    ) {
        #expect(ProtocolVersions(ours).common(with: ProtocolVersions(theirs)) == common)
        #expect(ProtocolVersions(theirs).common(with: ProtocolVersions(ours)) == common)
    }

    @Test func `are refused if they are not of this protocol`() {
        let texts = [
            "", "{}", "[1]", #"{"word":"start"}"#, #"{"word":"start","order":{}}"#, "x",
        ]
        for text in texts {
            #expect(RunnerRequest(line: Array(text.utf8)) == nil)
            #expect(RunnerEvent(line: Array(text.utf8)) == nil)
        }
    }
}

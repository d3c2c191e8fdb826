import Foundation
import LockLease
import LogSink
import TestSupport
import Testing
import Vocabulary
import Workers

@testable import Runner
@testable import RunnerFixtures

@Suite struct `A run in an application` {
    private func end(after events: [RunMachine.Event]) -> RunMachine.Action? {
        var rules = RunMachine.Rules()
        rules.isRemote = true
        var machine = RunMachine(rules)
        let now = MonotonicInstant(sinceBoot: .zero)
        return ([.granted, .started] + events).flatMap { machine.handle($0, at: now) }.last
    }

    @Test func `that falls silent after a kill is not reported like one that has obeyed`() {
        let kill = RunMachine.Event.kill(author: "li", grace: nil)
        #expect(
            end(after: [kill, .ended(.cancelled("given up"))])
                == .finish(.killed, nil, reason: "killed by li")
        )
        #expect(
            end(after: [kill, .ended(.told(.lost, "silent"))])
                == .finish(.killed, nil, reason: "killed by li; " + UnconfirmedEnd.handlerNote)
        )
        #expect(
            end(after: [.ended(.told(.lost, "silent"))]) == .finish(.lost, nil, reason: "silent")
        )
    }

    @Test func `that is lost with its node says whether its handler has stopped`() {
        let lost = RunMachine.Event.sessionLost(grace: nil)
        let reason = "its node lost its session in the store"
        #expect(
            end(after: [lost, .ended(.told(.lost, "silent"))])
                == .finish(.lost, nil, reason: reason)
        )
        #expect(
            end(after: [lost, .ended(.cancelled("given up"))])
                == .finish(.lost, nil, reason: reason + "; " + UnconfirmedEnd.stoppedNote)
        )
    }

    @Test func `is killed without a doubt when its worker says that it has stopped`() async throws {
        let fixture = try RunFixture()
        let order = RunOrder.order(.worker(WorkerTask(app: "billing", handler: "close")))
        await fixture.keeper.start(order)
        for state in ["started", "cancelled"] {
            let item: Value = [
                "run": .string(order.grant.run.text), "fence": 41, "state": .string(state),
            ]
            let report: Value = ["app": "billing", "worker": "web3/1/x", "runs": [item]]
            _ = await fixture.keeper.hear(try WorkReport(report, tenant: "default"))
            await fixture.keeper.kill(order.kill(grace: .zero))
        }
        let report = try await fixture.report(of: order)
        #expect(report.state == .killed)
        #expect(!report.reason.contains(UnconfirmedEnd.handlerNote))
    }
}

@Suite(.timeLimit(.minutes(1))) struct `A run of a former runner` {
    @Test func `gets a closed log also if it has printed nothing`() async throws {
        let folder = NSTemporaryDirectory() + "rota-" + UUID().uuidString
        defer { try? FileManager.default.removeItem(atPath: folder) }
        let order = RunOrder.shell("true")
        try RunJournal(dataFolder: folder).intend(order)
        let fixture = try RunFixture(folder: folder)
        await fixture.keeper.adoptOrphans()
        try await requireEventually {
            (try? await fixture.sink.read(order.grant.run, from: 0, limit: 1))?.isComplete == true
        }
    }
}

@Suite struct `A run whose processes survive KILL` {
    @Test func `is reported in the words by which a master knows it`() throws {
        var machine = RunMachine(RunMachine.Rules())
        let start = MonotonicInstant(sinceBoot: .zero)
        for event in [.granted, .started, RunMachine.Event.kill(author: "li", grace: .zero)] {
            _ = machine.handle(event, at: start)
        }
        let last = machine.handle(.deadlineReached, at: start.advanced(by: .seconds(3_600))).last
        #expect(
            last == .finish(.killed, nil, reason: "killed by li; " + UnconfirmedEnd.survivalNote)
        )
    }
}

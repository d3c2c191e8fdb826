import Foundation
import LockLease
import LogSink
import Platform
import TestSupport
import Testing
import Vocabulary
import Workers

@testable import Runner
@testable import RunnerFixtures

@Suite struct `A run in an application` {
    /// The last action of a started remote run after `events`: `.finish(state, exit, ending)`.
    private func end(after events: [RunMachine.Event]) -> RunMachine.Action? {
        var rules = RunMachine.Rules()
        rules.isRemote = true
        var machine = RunMachine(rules)
        let now = MonotonicInstant(sinceBoot: .zero)
        return ([.granted, .started] + events).flatMap { machine.handle($0, at: now) }.last
    }

    @Test func `that is silent after a kill is not reported as having stopped`() {
        let kill = RunMachine.Event.kill(author: "li", grace: nil)
        #expect(
            end(after: [kill, .ended(.cancelled(.relaying("given up")))])
                == .finish(.killed, nil, RunEnding(killedByLi))
        )
        #expect(
            end(after: [kill, .ended(.reported(.lost, .relaying("silent")))])
                == .finish(.killed, nil, doubted(killedByLi, .handlerSilent))
        )
        #expect(
            end(after: [.ended(.reported(.lost, .relaying("silent")))])
                == .finish(.lost, nil, doubted(.relaying("silent"), .handlerSilent))
        )
    }

    @Test func `that is lost with its node says whether its handler has stopped`() {
        let lost = RunMachine.Event.sessionLost(grace: nil)
        let reason = Reasons.endings.sessionLost()
        #expect(
            end(after: [lost, .ended(.reported(.lost, .relaying("silent")))])
                == .finish(.lost, nil, doubted(reason, .handlerSilent))
        )
        #expect(
            end(after: [lost, .ended(.cancelled(.relaying("given up")))])
                == .finish(
                    .lost,
                    nil,
                    RunEnding(reason.adding(note: Reasons.endings.handlerStopped()))
                        .adding(note: Reasons.endings.stoppedByRota())
                )
        )
    }

    @Test func `that has failed by itself is not lost with its runner`() {
        var rules = RunMachine.Rules()
        rules.isRemote = true
        var machine = RunMachine(rules)
        let events: [RunMachine.Event] = [
            // `.inherited` means that the run was taken over from a previous runner.
            .inherited, .ended(.reported(.failed, .relaying("no such month"))),
        ]
        let actions = events.flatMap { machine.handle($0, at: MonotonicInstant(sinceBoot: .zero)) }
        #expect(actions.last == .finish(.failed, nil, RunEnding(.relaying("no such month"))))
    }

    @Test func `that has done its work is not lost with its node, but a kill still counts`() {
        let done = RunMachine.Event.ended(.reported(.succeeded, nil))
        #expect(
            end(after: [.sessionLost(grace: nil), done]) == .finish(.succeeded, nil, .unexplained)
        )
        #expect(
            end(after: [.kill(author: "li", grace: nil), done])
                == .finish(.killed, nil, RunEnding(killedByLi))
        )
    }

    @Test func `is confirmed as killed when its worker reports that it has stopped`() async throws {
        let fixture = try RunFixture()
        let order = RunOrder.order(.worker(WorkerTask(app: "billing", handler: "close")))
        await fixture.manager.start(order)
        for state in ["started", "cancelled"] {
            // 41 is the fencing token of the fixture's orders.
            let item: Value = [
                "run": .string(order.grant.run.text), "fence": 41, "state": .string(state),
            ]
            let report: Value = ["app": "billing", "worker": "web3/1/x", "runs": [item]]
            _ = await fixture.manager.handleReport(try WorkReport(report, tenant: "default"))
            // The first kill is what the worker confirms with `cancelled`; the second is a repeat.
            await fixture.manager.kill(order.kill(grace: .zero))
        }
        let report = try await fixture.report(of: order)
        #expect(report.state == .killed)
        #expect(!report.reason.contains(Reasons.endings.handlerUnconfirmed().text))
    }
}

@Suite struct `A run of a former runner` {
    @Test func `gets a closed log also if it has printed nothing`() async throws {
        let folder = NSTemporaryDirectory() + "rota-" + UUID().uuidString
        defer { try? FileManager.default.removeItem(atPath: folder) }
        let order = RunOrder.shell("true")
        try RunJournal(dataFolder: folder).recordIntent(order)
        let fixture = try RunFixture(folder: folder)
        await fixture.manager.adoptOrphans()
        try await requireEventually {
            (try? await fixture.sink.read(order.grant.run, from: 0, limit: 1))?.isComplete == true
        }
    }

    @Test(
        arguments: [
            (.executor(ExecutorTask(app: "billing", handler: "close")), "its handler"),
            (.sql(SQLTask(connection: "DSN=shop", statement: "SELECT 1")), "its server"),
        ] as [(TaskSpec, String)]
    )
    func `says in reason and log that remote work may continue`(
        task: TaskSpec,
        who: String
    ) async throws {
        let folder = NSTemporaryDirectory() + "rota-" + UUID().uuidString
        defer { try? FileManager.default.removeItem(atPath: folder) }
        let order = RunOrder.order(task)
        try RunJournal(dataFolder: folder).recordIntent(order)
        let fixture = try RunFixture(folder: folder)
        await fixture.manager.adoptOrphans()
        let note = "\(who) has not confirmed the end"
        #expect(try await fixture.report(of: order).reason.hasSuffix(note))
        #expect(try await fixture.log(of: order).last?.hasSuffix(note) == true)
    }

    @Test(.tags(.integration))
    func `says in reason and log that its processes were abandoned`() async throws {
        let first = try RunFixture()
        let order = RunOrder.shell("echo up; exec sleep 50")
        await first.manager.start(order)
        try await requireEventually {
            // The log has the three bytes of "up" and its newline.
            (try? await first.sink.read(order.grant.run, from: 0, limit: 9))?.end == 3
        }
        // No test can make a process survive KILL, so a frozen process table simulates one.
        let leader = try #require(RunJournal(dataFolder: first.folder).entries.first?.processID)
        let frozen = [getpid(), leader].compactMap(ProcessTable.entry(of:))
        let second = try RunFixture(
            folder: first.folder,
            orphans: {
                ProcessSnapshot(reaper: getpid(), marker: { _ in nil }, entries: { frozen })
            }
        )
        #expect(await second.manager.adoptOrphans() == 1)
        let note = Reasons.endings.survivedKill().text
        #expect(try await second.report(of: order).reason.hasSuffix(note))
        #expect(try await second.log(of: order).last?.hasSuffix(note) == true)
        // The process did end, so wait until the first runner has seen that too.
        _ = try await first.report(of: order)
    }
}

@Suite struct `A run whose processes survive KILL` {
    @Test func `is reported with the text that a master recognises`() throws {
        var machine = RunMachine(RunMachine.Rules())
        let start = MonotonicInstant(sinceBoot: .zero)
        for event in [.granted, .started, RunMachine.Event.kill(author: "li", grace: .zero)] {
            _ = machine.handle(event, at: start)
        }
        let last = machine.handle(.deadlineReached, at: start.advanced(by: .seconds(3_600))).last
        #expect(
            last == .finish(.killed, nil, doubted(killedByLi, .survivedKill))
        )
    }
}

private let killedByLi = Reasons.endings.killed("li")

/// The ending for `reason` of a run that may still be running, because of `doubt`.
private func doubted(_ reason: Reason, _ doubt: UnconfirmedEnd) -> RunEnding {
    RunEnding(reason, unconfirmedEnd: doubt).adding(note: doubt.note)
}

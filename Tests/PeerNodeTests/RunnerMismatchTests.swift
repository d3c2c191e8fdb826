// Guards against a runner from before an upgrade that is taken for one of today.

import API
import Foundation
import LockLease
import MemberAPI
import Messages
import Platform
import RunnerFixtures
import Synchronization
import TestSupport
import Testing
import Vocabulary

@testable import PeerNode
@testable import Runner

@Suite(.tags(.integration), .serialized)
final class RunnerLagTests: Sendable {
    let folder = NSTemporaryDirectory() + "rota-" + UUID().uuidString
    let loop = EventLoop(name: "node")
    let reports = Mutex<[RunReport]>([])
    let hasTenantLines = Mutex(false)

    deinit {
        loop.stop()
        try? FileManager.default.removeItem(atPath: folder)
    }

    private func link(
        _ change: (inout RunnerConnection.Requirements) -> Void
    ) async -> RunnerConnection {
        var demands = RunnerConnection.Requirements()
        demands.isolatesTenants = { [self] in hasTenantLines.withLock(\.self) }
        change(&demands)
        let link = RunnerConnection(
            loop: loop,
            dataFolder: folder,
            address: "127.0.0.1:9",
            log: DaemonLog(name: "test", minimumLevel: .error),
            requirements: demands,
            launch: { _ in nil },
            notify: { [self] news in
                if case .reports(let ended) = news { reports.withLock { $0 += ended } }
            }
        )
        await link.open()
        return link
    }

    @Test(arguments: [
        // Each row has the runner's newest protocol, and the mismatch to report. Protocol 3 is
        // the first to isolate tenants. For `otherRule`, the node uses another rule file.
        (Int64(2), RunnerMismatch.olderRelease(canIsolateTenants: false)),
        (3, .otherRule(path: RunnerHost.standardRulePath)),
        (3, .olderRelease(canIsolateTenants: true)),
        (runnerProtocolVersions.newest, .otherRule(path: RunnerHost.standardRulePath)),
        (runnerProtocolVersions.newest, nil),
    ])
    func `a runner that would not keep tenants apart gets no run`(
        version: Int64,
        mismatch: RunnerMismatch?
    ) async throws {
        let runner = try await RunnerFixture(
            folder: folder,
            versions: ProtocolVersions(1...version)
        )
        // An older runner that can isolate tenants is reported, but still gets runs.
        let blockingMismatch = mismatch == .olderRelease(canIsolateTenants: true) ? nil : mismatch
        let link = await link {
            if blockingMismatch != nil { $0.ruleFile = "/etc/rota/teams.rule" }
        }
        #expect(await link.mismatch == mismatch)
        // The first run starts before the rule mentions tenants, and so is never refused.
        await link.start(.shell("exit 3"))
        hasTenantLines.withLock { $0 = true }
        let late = RunOrder.shell("exit 3")
        await link.start(late)
        try await requireEventually { reports.withLock(\.count) == 2 }
        // With a blocking mismatch the second run is returned unstarted; otherwise both run.
        let unstarted = reports.withLock { $0 }.filter { $0.exit == nil }
        #expect(
            unstarted.map(\.reason)
                == [blockingMismatch.map { "not started: " + $0.refusal(at: late.node) }]
                .compactMap(\.self)
        )
        #expect(unstarted.allSatisfy { $0.run == late.grant.run && $0.state == .returned })
        await link.close()
        await runner.end()
    }

    @Test(arguments: [ProtocolVersions(1...3), runnerProtocolVersions])
    func `a run reports that its runner is too old to honour a shebang line`(
        versions: ProtocolVersions
    ) async throws {
        let runner = try await RunnerFixture(folder: folder, versions: versions)
        let link = await link { _ in }
        await link.start(.shell("#!/bin/bash\ntrue"))
        try await requireEventually { reports.withLock(\.count) == 1 }
        let result = reports.withLock { $0[0].results["rota_interpreter"] }
        // Only a run under the older runner gets this result.
        #expect((result == nil) == (versions == runnerProtocolVersions))
        await link.close()
        await runner.end()
    }

    @Test(arguments: 1..<runnerProtocolVersions.newest)
    func `an idle runner of an older release is replaced, and orders wait for the next`(
        version: Int64
    ) async throws {
        let runner = try ScriptedRunner(
            in: folder,
            on: loop,
            versions: ProtocolVersions(1...version)
        )
        hasTenantLines.withLock { $0 = true }
        let link = await link { $0.replacesOlderRelease = true }
        let order = RunOrder.shell("id")
        await link.start(order)
        try await requireEventually { runner.received == [.stop(grace: .zero)] }
        runner.upgrade()
        runner.sendEvent(.stopped)
        try await requireEventually { runner.started == [order.grant.run] }
        #expect(await link.mismatch == nil)
        await link.close()
    }

    @Test func `each release has a newer protocol, by which a node recognizes an old runner`() {
        let protocols: [String: Int64] = [
            "0.1.0": 1, "0.2.0": 2, "0.3.0": 3, "0.4.0": 6, "0.5.0": 7,
        ]
        #expect(protocols[rotaVersion] == runnerProtocolVersions.newest)
        // No other release has this protocol or a newer one.
        #expect(protocols.values.count { $0 >= runnerProtocolVersions.newest } == 1)
    }

    @Test func `a kill and a mail that come between two runners are not lost`() async throws {
        let runner = try ScriptedRunner(in: folder, on: loop, versions: ProtocolVersions(1...2))
        let link = await link { $0.replacesOlderRelease = true }
        let order = RunOrder.shell("id")
        await link.start(order)
        await link.kill(order.kill(grace: .zero))
        let address = MessageAddress(channel: "(sendmail)", recipient: "root")
        let mail = Message(key: ["k"], tenant: "t", to: address, MessageDocument(), at: .epoch)
        async let attempt = link.deliver(MessageDelivery(mail, by: .sendmail))
        try await requireEventually { runner.received == [.stop(grace: .zero)] }
        runner.upgrade()
        runner.sendEvent(.stopped)
        try await requireEventually { runner.received.count == 2 }
        // The new runner gets only the mail; the killed order is never sent to it.
        guard case .deliver(let number, _) = runner.received[1] else {
            Issue.record("it has heard \(runner.received)")
            return
        }
        runner.sendEvent(.tried(number, Attempt(.sent, "")))
        #expect(await attempt.outcome == .sent)
        #expect(reports.withLock { $0.map(\.state) } == [.killed])
        await link.close()
    }

    @Test func `a busy runner stays until the store has the end of its last run`() async throws {
        let runner = try await RunnerFixture(folder: folder, versions: ProtocolVersions(1...2))
        let order = RunOrder.shell("sleep 60")
        await runner.runFixture.manager.start(order)
        let link = await link { $0.replacesOlderRelease = true }
        // Acknowledging an unrelated run must not retire the runner, before or after the kill.
        await link.acknowledge([RunID("01X")])
        #expect(await link.isReady)
        await link.kill(order.kill(grace: .zero))
        try await requireEventually { reports.withLock { $0.map(\.state) } == [.killed] }
        await link.acknowledge([RunID("01X")])
        #expect(await link.isReady)
        await link.acknowledge([order.grant.run])
        await runner.waitUntilItLeaves()
        #expect(await runner.isStopping)
        await link.close()
        await runner.end()
    }

    @Test func `the doctor names an older runner, and fails one that takes no runs`() {
        let node = NodeName("n1")
        let words = "the node's runner process stays on an older release until it is idle"
        let fix = "rota node drain n1, and undrain it afterwards"
        let effect = "; the node accepts no new runs, since that runner would not isolate tenants"
        let findings = [false, true].map {
            RunnerMismatch.olderRelease(canIsolateTenants: !$0).checkResult(
                at: node,
                refusesRuns: $0
            )
        }
        #expect(findings.map(\.status) == [.warn, .fail])
        #expect(findings.map(\.detail) == [words, words + effect])
        #expect(findings.map(\.fix) == [fix, fix])
    }
}

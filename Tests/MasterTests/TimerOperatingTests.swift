// How timers appear in commands that are not about timers, such as `why` and `status`.
//
// `TimerCLI` creates the job `order`; `timer set order a` sets that job's timer with the key `a`.

import LockLease
import RotaCLI
import Membership
import TestSupport
import Testing
import Vocabulary

@testable import Master
@testable import Operations

@Suite struct `Timers in daily operation` {
    @Test func `are counted when somebody asks why their job has not run`() async throws {
        try await TimerCLI.with { timers async throws in
            let cli = timers.cli
            #expect(await cli.done("why order").output.contains("it has no timers"))
            await cli.done("timer set order a --in 0s")
            try await timers.runDue(as: .failed)
            await cli.done("timer set order b --in 1h")
            var verdict = await cli.done("why order").output
            #expect(verdict.contains("1 waiting, 1 failed") && verdict.contains("the next is due"))
            #expect(!verdict.contains("nothing was due"))
            await cli.done("job pause order")
            await cli.done("timer set order c --in 0s")
            verdict = await cli.done("why order").output
            #expect(verdict.contains("and is waiting for its job's pause to end"))
        }
    }

    @Test func `show in their pool once they are due`() async throws {
        try await TimerCLI.with { timers async throws in
            let cli = timers.cli
            func since() async throws -> Value? {
                try await timers.cluster.ask("GET", "/v1/pools/shop").document["status"]?[
                    "timers_due_since"
                ]
            }
            await cli.done("pool set shop 1")
            await cli.done("job set order pool=shop")
            await cli.done("timer set order later --in 1h")
            #expect(try await since() == nil)
            await cli.done("timer set order a --in 0s")
            let timer = try await timers.cluster.ask("GET", TimerCLI.path + "/a").document
            #expect(try await since() == timer["at"])
            #expect(await cli.done("pool list").output.contains("TIMERS DUE"))
        }
    }

    @Test func `say that they wait for their share of a quota`() async throws {
        try await TimerCLI.with { timers async throws in
            let node = try await timers.cluster.openMember("north")
            await node.join()
            try await requireEventually { timers.cluster.master.context.gossip.members.count == 2 }
            await timers.cli.done("tenant set default running=2")
            for key in ["a", "b"] { await timers.cli.done("timer set order \(key) --in 0s") }
            // Timers get one of the two slots, so one is claimed and left running, and one waits.
            let running = try await timers.runDue(as: nil).map(\.cause.timer?.text)
            let verdict = await timers.cli.done("why order --timer \(running == ["a"] ? "b" : "a")")
            #expect(verdict.output.contains("only 1 of the slots in the tenant's quota running=2"))
            await node.gossip.leave()
        }
    }

    @Test func `report a full quota as a problem of the job with the most timers`() async throws {
        try await TimerCLI.with { timers async throws in
            let cli = timers.cli
            try await timers.cluster.putJob("other", ["shell": "true", "timers": [:]])
            await cli.done("tenant set default timers=3")
            for line in ["other a", "order a"] { await cli.done("timer set \(line) --in 1h") }
            #expect(await cli.rota("status").output.contains("timers=3") == false)
            await cli.done("timer set order b --in 1h")
            let lines = await cli.rota("status").output.split(separator: "\n")
                .filter { $0.contains("timers=3") }
            #expect(lines.count == 1 && lines.allSatisfy { $0.contains("order") })
        }
    }

    @Test func `hide no other trouble if their tenant cannot be read`() async throws {
        try await TimerCLI.with { timers async throws in
            let store = timers.cluster.store
            await timers.cli.done("tenant set default timers=1")
            await timers.cli.done("timer set order a --in 1h")
            let summary = try await store.timerSummary()
            #expect(try await store.fullTimerQuotas(in: summary).count == 1)
            // An unknown field makes the stored tenant unreadable.
            let later = Array(#"{"of_a_later_release": 1}"#.utf8)
            try await store.post(StoredTenant.keys(of: "default").map { .put($0, later) })
            await #expect(throws: Problem.self) { try await store.timerQuota(of: "default") }
            #expect(try await store.fullTimerQuotas(in: summary).isEmpty)
        }
    }

    /// Each case is an edit, and a part of its error message, or `nil` if it is accepted.
    ///
    /// The waiting timer has a payload and the parameter `n=x`.
    @Test(
        arguments: [
            // The timer lacks the new required `day`, `x` is no integer, and a task with its own
            // `input` cannot take a payload.
            (["parameters": ["n": ["type": "text"], "day": ["type": "text"]]], "parameter day"),
            (["parameters": ["n": ["type": "integer"]]], "parameter n"),
            (["shell": ["command": "cat", "input": "x"]], "payload"),
            (["parameters": ["n": ["type": "text"], "day": ["default": "today"]]], nil),
            (["parameters": [:]], nil), (["shell": "date"], nil),
        ] as [(Value, String?)]
    )
    func `block an edit that would make them fail`(edit: Value, fault: String?) async throws {
        try await TimerCLI.with { timers async throws in
            let spec: Value = [
                "shell": "cat", "timers": [:], "parameters": ["n": ["type": "text"]],
            ]
            try await timers.cluster.putJob("order", spec)
            await timers.cli.done("timer set order a --in 1h --payload 1 -p n=x")
            let items: Value = [
                "items": [["name": "order", "spec": spec.with(edit.object ?? [:])]]
            ]
            let answer = try await timers.cluster.ask("POST", "/v1/apply", items)
            guard let fault else { return #expect(answer.status == 200, "\(answer.document)") }
            #expect(answer.document["code"] == "timer-would-fail")
            #expect(answer.document.text("detail").contains(fault))
            await timers.cli.done("timer cancel order a")
            #expect(try await timers.cluster.ask("POST", "/v1/apply", items).status == 200)
        }
    }

    @Test func `are in the audit log when many are cancelled at once`() async throws {
        try await TimerCLI.with { timers async throws in
            let cli = timers.cli
            for key in ["a", "b", "c"] { await cli.done("timer set order \(key) --in 1h") }
            await cli.done("timer cancel order a")
            // Cancelling a single timer is not audited.
            #expect(await cli.done("audit list").output.contains("timer.cancel") == false)
            await cli.done("timer cancel order --state waiting --yes")
            #expect(await cli.done("audit list").output.contains("timer.cancel"))
        }
    }

    @Test func `are not listed as expired once their job no longer accepts timers`() async throws {
        try await TimerCLI.with { timers async throws in
            await timers.cli.done("timer set order a --in 0s")
            // A negative deadline makes the due timer expire.
            try await timers.runDue(as: nil, within: .seconds(-1))
            #expect(await timers.cli.rota("status").output.contains("expired"))
            let plain: Value = ["items": [["name": "order", "spec": ["shell": "true"]]]]
            #expect(try await timers.cluster.ask("POST", "/v1/apply", plain).status == 200)
            #expect(await timers.cli.rota("status").output.contains("expired") == false)
        }
    }
}

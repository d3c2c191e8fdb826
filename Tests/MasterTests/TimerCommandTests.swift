// Timers, from routes and commands to the store.

import HTTPClient
import LockLease
import Operations
import Platform
import RotaCLI
import Synchronization
import Testing
import Vocabulary

@testable import Master

@Suite struct `The routes of timers` {
    private let path = TimerCLI.path

    @Test func `say whether a cancel has come in time`() async throws {
        try await TimerCLI.with { timers async throws in
            let cluster = timers.cluster
            #expect(try await cluster.ask("PUT", path + "/a", ["in": "0s"]).status == 201)
            #expect(try await cluster.ask("PUT", path + "/a", ["in": "0s"]).status == 200)
            // A cancel that arrives before its timer is remembered, so the later PUT has no effect.
            #expect(try await cluster.ask("DELETE", path + "/b").document["result"] == "cancelled")
            #expect(
                try await cluster.ask("PUT", path + "/b", ["in": "0s"]).document["state"]
                    == "cancelled"
            )
            // This claims `a` and leaves its run open.
            let run = try await timers.runDue(as: nil).map(\.run.text)
            let late = try await cluster.ask("DELETE", path + "/a")
            #expect(late.status == 409 && [late.document.text("run")] == run)
            let record = try await cluster.ask("GET", "/v1/runs/" + run.joined()).document
            #expect(
                record["cause"] == "timer" && record["cause_detail"] == "a"
                    && record["job"] == "order"
            )
            #expect(
                try await cluster.ask("GET", "/v1/runs/\(run.joined())?tenant=other").status == 404
            )
        }
    }

    @Test(arguments: [
        ("order:4711", "order:4711"), ("a%2Fb%20%25", "a/b %"), ("x:retry", "x:retry"),
    ])
    func `take any key`(written: String, key: String) async throws {
        try await TimerCLI.with { timers async throws in
            #expect(
                try await timers.cluster.ask("PUT", "\(path)/\(written)", ["in": "1h"]).document[
                    "key"
                ]
                    == .string(key)
            )
            #expect(
                await timers.cli.done("timer show order '\(key)' -o json").document["key"]
                    == .string(key)
            )
        }
    }

    @Test func `refuse a batch whole, and say which item is wrong`() async throws {
        try await TimerCLI.with { timers async throws in
            let large = Value.string(String(repeating: "x", count: 70_000))
            // Each row has an invalid item, and the field that its error must name. A timer needs
            // either `in` or `at`, `not_after` needs `if_exists: replace`, a payload has at most 64
            // KiB, and a cancel has no `in`.
            let wrong: [(Value, String)] = [
                (["key": "k"], "in"),
                (["key": "k", "in": "1s", "at": "2030-01-01T00:00:00Z"], "in"),
                (["key": "", "in": "1s"], "key"), (["key": "a\nb", "op": "cancel"], "key"),
                (["key": "k", "in": "1s", "not_after": "1h"], "not_after"),
                (["key": "k", "in": "1s", "payload": large], "payload"),
                (["key": "k", "op": "cancel", "in": "1s"], "in"),
                (["key": "k", "op": "drop"], "op"),
                (["key": "k", "at": "9999-01-01T00:00:00Z"], "at"),
                (["key": "k", "in": "1s", "when": 1], "when"),
                (["key": "k", "in": "1s", "parameters": ["x": 1]], "parameters/x"),
            ]
            for (item, field) in wrong {
                let answer = try await timers.batch([["key": "good", "in": "1h"], item])
                #expect(answer.status == 422, "\(field): \(answer.document)")
                #expect(
                    answer.document.items("errors").first?["pointer"]
                        == .string("#/items/1/" + field)
                )
            }
            #expect(try await timers.cluster.ask("GET", path).document["items"] == [])
        }
    }

    @Test func `change nothing while a restore may yet bring the same key`() async throws {
        let cluster = try await MasterCluster()
        let admin = Caller(name: "root", tenant: "default", role: .admin, clusterRole: .admin)
        let operations = cluster.master.context.operations
        let mark = try await operations.backups.backup(as: admin).begin()
        try await operations.backups.restore(as: admin).begin(mark)
        try await cluster.putJob("order", ["shell": "true", "timers": [:]])
        #expect(try await cluster.ask("DELETE", path + "/a").status == 503)
        _ = try await operations.backups.restore(as: admin).finish(mark.id)
        #expect(try await cluster.ask("DELETE", path + "/a").status == 200)
        try await cluster.end()
    }

    @Test func `clamp a due time before 1970 to the start of 1970`() async throws {
        try await TimerCLI.with { timers async throws in
            let answer = try await timers.cluster.ask(
                "PUT",
                path + "/a",
                ["at": "0001-01-01T00:00:00+01:00"]
            )
            #expect(answer.document["due"] == "1970-01-01T00:00:00Z")
        }
    }

    @Test func `refuse a payload that would not reach the task`() async throws {
        try await TimerCLI.with { timers async throws in
            let body: Value = ["in": "1h", "payload": 1]
            try await timers.cluster.putJob(
                "order",
                ["http": ["url": "http://shop.example/"], "timers": [:]]
            )
            #expect(try await timers.cluster.ask("PUT", path + "/a", body).status == 422)
            try await timers.cluster.putJob(
                "order",
                ["http": ["url": "http://shop.example/{{payload}}"], "timers": [:]]
            )
            #expect(try await timers.cluster.ask("PUT", path + "/a", body).status == 201)
        }
    }

    @Test func `page through all states, the failed first`() async throws {
        try await TimerCLI.with { timers async throws in
            _ = try await timers.batch(
                (0..<230).map { ["key": .string("k\($0)"), "in": $0 < 5 ? "0s" : "1h"] }
            )
            try await timers.runDue(as: .failed)
            var states: [Value] = []
            var cursor: String? = ""
            while let next = cursor {
                let page = try await timers.cluster.ask("GET", path + "?limit=5&cursor=" + next)
                    .document
                #expect(page["counts"]?["waiting"] == 225)
                states += page.column("state")
                cursor = page["next"]?.string
            }
            #expect(
                states == Array(repeating: "failed", count: 5)
                    + Array(repeating: "waiting", count: 225)
            )
        }
    }

    /// `sets` has the statuses of setting a timer of the app's worker job, of its shell job, of a
    /// foreign job and of a missing one; `lists` has those of listing the first and the third.
    @Test(arguments: [
        ("worker", [201, 403, 403, 403], [200, 403]),
        ("operator", [201, 201, 403, 403], [200, 403]),
        ("reader", [403, 403, 403, 403], [200, 403]),
    ])
    func `restrict an app's token to the app's jobs`(
        role: String,
        sets: [Int],
        lists: [Int]
    ) async throws {
        try await TimerCLI.with { timers async throws in
            let cluster = timers.cluster
            try await cluster.putJob(
                "cancel",
                ["worker": ["app": "shop", "handler": "c"], "timers": [:]]
            )
            try await cluster.putJob("shop/deploy", ["shell": "true", "timers": [:]])
            let options: Value = ["name": "app", "role": .string(role), "app": "shop"]
            let token = try #require(
                try await cluster.ask("POST", "/v1/tokens", options).document["token"]?.string
            )
            var statuses: [Int] = []
            for job in ["cancel", "shop%2Fdeploy", "order", "none"] {
                let path = "/v1/jobs/\(job)/timers/1"
                statuses.append(
                    try await cluster.ask("PUT", path, ["in": "1h"], token: token).status
                )
            }
            for job in ["cancel", "order"] {
                statuses.append(
                    try await cluster.ask("GET", "/v1/jobs/\(job)/timers", token: token).status
                )
            }
            #expect(statuses == sets + lists)
        }
    }

    @Test func `keep to the tenant's quota, also with cancels`() async throws {
        try await TimerCLI.with { timers async throws in
            await timers.cli.done("tenant set default timers=1")
            #expect(try await timers.cluster.ask("PUT", path + "/a", ["in": "1h"]).status == 201)
            #expect(
                try await timers.cluster.ask("PUT", path + "/b", ["in": "1h"]).document["code"]
                    == "too-many-timers"
            )
            // A cancel of an unknown key is stored too, so it needs room in the quota.
            #expect(
                try await timers.cluster.ask("DELETE", path + "/b").document["code"]
                    == "too-many-timers"
            )
            #expect(try await timers.cluster.ask("DELETE", path + "/a").status == 200)
        }
    }
}

@Suite struct `The commands for timers` {
    @Test func `list failed timers as one problem, until they are retried`() async throws {
        try await TimerCLI.with { timers async throws in
            let cli = timers.cli
            for key in ["a", "b", "c"] { await cli.done("timer set order \(key) --in 0s") }
            try await timers.runDue(as: .failed)
            await cli.done("timer set order good --in 0s")
            try await timers.runDue(as: .succeeded)
            #expect(await cli.rota("status").output.contains("timers that have failed: 3"))
            let page = await cli.done("job show order").output
            #expect(page.contains("rota timer list order --state failed"))
            #expect(page.contains(/\nb +✕ failed/) && !page.contains("good"), "\(page)")
            #expect(await cli.done("why order --timer a").output.contains("shop is down"))
            let metrics = String(
                decoding: try await timers.cluster.send("GET", "/metrics").body,
                as: UTF8.self
            )
            #expect(
                metrics.contains(#"rota_timers{tenant="default",job="order",state="failed"} 3"#)
            )
            #expect(metrics.contains(#"rota_timer_delay_seconds{tenant="default",job="order"} 0"#))
            // The cancel reports a conflict because `a` has already started, but still cancels it.
            #expect(await cli.rota("timer cancel order a").code == .conflict)
            #expect(await cli.rota("timer retry order good").code == .conflict)
            // Only `b` and `c` are left to retry.
            #expect(await cli.done("timer retry order --state failed").output.contains("2 timers"))
            #expect(await cli.done("audit list").output.contains("timer.retry"))
            #expect(try await timers.runDue(as: .succeeded).count == 2)
            #expect(await cli.rota("status").output.contains("timers that") == false)
        }
    }

    @Test func `repair a timer, and not its run`() async throws {
        try await TimerCLI.with { timers async throws in
            await timers.cli.done("timer set order a --in 0s")
            let run = try #require(try await timers.runDue(as: .failed).first).run
            for (verb, body) in [("retry", [:]), ("mark", ["state": "succeeded"])]
                as [(String, Value)]
            {
                let answer = try await timers.cluster.ask("POST", "/v1/runs/\(run):\(verb)", body)
                #expect(answer.document["code"] == "run-of-timer", "\(answer.document)")
            }
        }
    }

    @Test(arguments: [
        "set order .. --in 0s", "show order .", "cancel order a ..", "retry order ..",
    ])
    func `refuse a key that consists only of dots`(line: String) async throws {
        try await TimerCLI.with { timers async throws in
            #expect(await timers.cli.rota("timer " + line).errors.contains("cannot be only dots"))
            #expect(try await timers.cluster.ask("GET", TimerCLI.path).document["items"] == [])
        }
    }

    @Test func `say that a pause holds one`() async throws {
        try await TimerCLI.with { timers async throws in
            await timers.cli.done("job pause order")
            await timers.cli.done("timer set order a --in 0s --payload '{\"n\":1}'")
            #expect(await timers.cli.done("timer show order a").output.contains("pause to end"))
        }
    }

    /// The pause lasts from 1 h to 3 h from now.
    @Test(arguments: [("30m", false), ("2h", true), ("4h", false)])
    func `say that a planned pause will hold one`(delay: String, isHeld: Bool) async throws {
        try await TimerCLI.with { timers async throws in
            await timers.cli.done("job pause order --from 1h --for 2h")
            await timers.cli.done("timer set order a --in \(delay)")
            let verdict = await timers.cli.done("why order --timer a").output
            #expect(verdict.contains("and then for its job's pause to end") == isHeld)
        }
    }

    @Test(arguments: ["job rm order", "apply --prune -f -"])
    func `say how many would go with their job, before the question`(line: String) async throws {
        try await TimerCLI.with { timers async throws in
            let cli = timers.cli
            func errors() async -> String {
                cli.state.withLock { $0.input = Array("{name: b, spec: {shell: date}}".utf8) }
                return await cli.rota(line).errors
            }
            await cli.done("timer set order done --in 0s")
            try await timers.runDue(as: .succeeded)
            // A timer that is done is not counted; the failed and the waiting one below are.
            #expect(await errors().contains("timers") == false)
            await cli.done("timer set order failed --in 0s")
            try await timers.runDue(as: .failed)
            await cli.done("timer set order waiting --in 1h")
            let said = await errors()
            #expect(
                said.contains("job/order: the job's waiting, running and failed timers")
                    && said.contains("permanently deleted with it: 2\n")
            )
            #expect(try await timers.cluster.names() == ["order"])
        }
    }

    @Test func `lead from a job to its timers' runs, and tell each run's own end`() async throws {
        try await TimerCLI.with { timers async throws in
            let cli = timers.cli
            for state in [RunState.succeeded, .failed] {
                await cli.done("timer set order \(state) --at 2020-01-01T00:00:00Z")
                let run = try #require(try await timers.runDue(as: state).first).run
                let tree = try await timers.cluster.ask("GET", "/v1/runs/\(run)/tree").document
                #expect(tree.column("state") == [.string(state.rawValue)])
            }
            for line in ["run logs order", "kill order --yes"] {
                #expect(await cli.rota(line).errors.contains("rota timer list order"))
            }
        }
    }

    @Test func `do not show a job as new once its timers have run`() async throws {
        try await TimerCLI.with { timers async throws in
            await timers.cli.done("timer set order a --in 0s")
            try await timers.runDue(as: .succeeded)
            for line in ["job list", "job show order"] {
                #expect(await timers.cli.done(line).output.contains(" new") == false)
            }
            #expect(await timers.cli.done("job show order").output.contains("Failed") == false)
        }
    }

    @Test func `leave no timer with a job that would not start it`() async throws {
        try await TimerCLI.with { timers async throws in
            let cli = timers.cli
            await cli.done("timer set order a --in 1h")
            let plain: Value = ["items": [["name": "order", "spec": ["shell": "true"]]]]
            #expect(
                try await timers.cluster.ask("POST", "/v1/apply", plain).document["code"]
                    == "timers-left"
            )
            await cli.done("timer cancel order --state waiting --yes")
            #expect(try await timers.cluster.ask("POST", "/v1/apply", plain).status == 200)
            // The job no longer accepts timers, and the hint names a setting that enables them.
            #expect(await cli.rota("timer set order b --in 1h").errors.contains("timers.keep"))
            await cli.done("job set order timers.keep=1d")
            await cli.done("timer set order b --in 1h")
        }
    }

    /// Each row is merged into a shell job with timers, where `.null` removes a field.
    ///
    /// The last two jobs have no timers: one uses `{{timer}}`, and one follows a job with timers.
    @Test(
        arguments: [
            ["shards": 2], ["after": "order"], ["overlap": "queue"], ["start_deadline": "5s"],
            ["route": "sticky"],
            ["shell": "echo {{timer}}"], ["hook": ["verify": "github", "secret": "none"]],
            ["timers": .null, "shell": .null, "http": ["url": "http://a.example/{{timer}}"]],
            ["timers": .null, "after": "order"],
        ] as [Value]
    )
    func `refuse a field that timers would not obey`(_ fields: Value) async throws {
        try await TimerCLI.with { timers async throws in
            let all = (["shell": "true", "timers": [:]] as Value).with(fields.object ?? [:])
            let spec = Value.object((all.object ?? [:]).filter { $1 != .null })
            let answer = try await timers.cluster.ask(
                "POST",
                "/v1/apply",
                ["items": [["name": "other", "spec": spec]]]
            )
            #expect((400..<500).contains(answer.status), "\(answer.document)")
        }
    }
}

// Finding timers by reason, time and key, and changing just those.

import LockLease
import RotaCLI
import Synchronization
import Testing
import Vocabulary

@Suite struct `A list of timers` {
    @Test func `has a timer once, even if it ends while the list is read`() async throws {
        try await TimerCLI.with { timers async throws in
            _ = try await timers.batch((0..<60).map { ["key": .string("k\($0)"), "in": "0s"] })
            // With `nil`, the runs are claimed and left open. Each is then ended during a read.
            let (store, grants) = (timers.cluster.store, try await timers.runDue(as: nil))
            for grant in grants {
                let success = Completion(
                    run: grant.run,
                    fence: grant.fence,
                    state: .succeeded,
                    exit: nil,
                    ending: RunEnding(legacyText: "")
                )
                let end = TimerEnd(success, of: try #require(grant.cause.timer))
                async let list = timers.cluster.ask("GET", TimerCLI.path)
                _ = try await store.timers(
                    TimerOrder(.finish([end]), of: grant.key.job),
                    posting: []
                )
                #expect(try await list.document["items"]?.array?.count == grants.count)
            }
        }
    }
}

@Suite struct `Timers after an outage` {
    @Test func `are counted, listed and changed by the same filters`() async throws {
        try await TimerCLI.with { timers async throws in
            let cli = timers.cli
            func keys(_ filters: String) async -> [String] {
                await cli.done("timer list order -o name \(filters)").output.split(separator: "\n")
                    .map(String.init).sorted()
            }
            // A run without an exit status fails with the fixture's reason, "shop is down".
            let failures: [([String], Vocabulary.ExitStatus?)] = [
                (["eu-1", "eu-2", "us-1"], .httpStatus(429)), (["eu-3"], .code(42)),
                (["us-2"], nil),
            ]
            for (keys, exit) in failures {
                for key in keys { await cli.done("timer set order \(key) --in 0s") }
                try await timers.runDue(as: .failed, exit: exit)
            }
            let why = await cli.done("why order").output
            for line in [
                "3 failed: HTTP 429", "1 failed: exit 42", "1 failed: shop is down",
                "--reason '=HTTP 429'",
            ] {
                #expect(why.contains(line))
            }
            #expect(await cli.done("timer list order").output.contains("HTTP 429"))
            // `--reason` matches whole words of a reason in any case, so 42 does not match 429.
            // With `=`, it must match the whole reason.
            let cases = [
                "--reason http": ["eu-1", "eu-2", "us-1"], "--reason =exit": [],
                "--reason 42": ["eu-3"],
                "--prefix us- --since 2001-01-01": ["us-1", "us-2"], "--until 2001-01-01": [],
                "--since 2100-01-01": [], "--reason 429 --prefix us --limit 1": ["us-1"],
            ]
            for (filters, expected) in cases {
                #expect(await keys(filters) == expected, "\(filters)")
            }
            let retry = await cli.done("timer retry order --reason 429 --prefix eu")
            #expect(retry.errors.contains("Selected 2 failed timers"))
            #expect(await keys("--state waiting") == ["eu-1", "eu-2"])
            // Without `--yes`, the command only says what it would cancel.
            let unconfirmed = await cli.rota("timer cancel order --prefix eu")
            #expect(unconfirmed.errors.contains("2 waiting timers and 1 failed timer"))
            // `--since` alone would select all future timers, so it is refused.
            #expect(await cli.rota("timer cancel order --since 1h --yes").code == .usage)
            // A list that is cut short says that there are more timers.
            #expect(await cli.done("timer list order --until now -n 1").errors.contains("More"))
            // An empty prefix would select every timer, so it is refused too.
            #expect(await cli.rota("timer cancel order --prefix= --yes").code == .usage)
            // `eu-1` is waiting since its retry, so this conditional cancellation does nothing.
            _ = try await timers.batch([["key": "eu-1", "op": "cancel", "if_state": "failed"]])
            #expect(await keys("--state cancelled") == [])
            await cli.done("timer cancel order --prefix us --yes")
            #expect(await keys("--state cancelled") == ["us-1", "us-2"])
        }
    }

    @Test func `are not retried unasked if they may have run before a restore`() async throws {
        try await TimerCLI.with { timers async throws in
            let (cli, store) = (timers.cli, timers.cluster.store)
            await cli.done("timer set order plain --in 0s")
            let job = try #require(try await timers.runDue(as: .failed).first).key.job
            // A timer that is overdue when it is restored may have run after the backup was made.
            let saved = TimerRecord(
                TimerID(TimerKey("old"), of: job),
                TimerPlan(due: .epoch),
                at: .epoch
            )
            _ = try await store.timers(TimerOrder(.restore([saved]), of: job), posting: [])
            for selection in ["--state failed", "old"] {
                let refused = await cli.rota("timer retry order \(selection)")
                #expect(refused.code == .refused && refused.errors.contains("before a restore"))
            }
            // The first command has retried `plain`, and refused only `old`.
            #expect(try await timers.runDue(as: .succeeded).map(\.cause.timer?.text) == ["plain"])
            await cli.done("timer retry order --reason restore --yes")
            #expect(try await timers.runDue(as: .succeeded).map(\.cause.timer?.text) == ["old"])
        }
    }

    @Test func `keep their payload when they are moved, started or run again`() async throws {
        try await TimerCLI.with { timers async throws in
            let cli = timers.cli
            // The trailing zero would be lost if the payload were parsed and written again.
            await cli.done("timer set order a --in 0s --payload [1.50]")
            await cli.done("timer move order a --in 1h")
            #expect(try await timers.runDue(as: .succeeded).isEmpty)
            // Only a timer that is done can be rerun, and only one that waits can be started.
            #expect(await cli.rota("timer rerun order a").code == .conflict)
            for verb in ["start", "rerun"] {
                await cli.done("timer \(verb) order a")
                #expect(
                    try await timers.runDue(as: .succeeded).map { $0.inputs[InputName.payload] }
                        == [
                            "[1.50]"
                        ]
                )
            }
            #expect(await cli.rota("timer start order a").code == .conflict)
            // Cancelling an unknown key leaves a placeholder, which cannot be rerun.
            #expect(
                try await timers.cluster.ask("DELETE", TimerCLI.path + "/typo").document["unknown"]
                    == true
            )
            #expect(await cli.rota("timer rerun order typo").code == .notFound)
        }
    }

    @Test func `are not pruned with their job unless the command says so`() async throws {
        try await TimerCLI.with { timers async throws in
            let cli = timers.cli
            func prune(_ options: String) async -> ExitCode {
                cli.state.withLock { $0.input = Array("{name: b, spec: {shell: date}}".utf8) }
                return await cli.rota("apply --prune \(options) -f -").code
            }
            await cli.done("timer set order a --in PT1H")
            #expect(await prune("--yes") == .refused)
            await cli.done("timer show order a")
            #expect(await prune("--yes --delete-timers") == .done)
            #expect(await cli.rota("timer show order a").code == .notFound)
        }
    }
}

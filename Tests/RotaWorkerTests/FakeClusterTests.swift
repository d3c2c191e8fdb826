import RotaWorker
import Synchronization
import Testing

@Suite struct `A fake cluster` {
    private let timers = Timers(of: "mail")

    @Test func `answers as a node does`() async throws {
        let worker = Worker("shop") {
            On("mail") { (to: String, run) in run.set("to", to) }.byTimers(keep: .seconds(7_200))
        }
        try await FakeCluster.with(worker) { rota in
            // The results below belong to these three additions, and then to four cancellations.
            let now = try NewTimer("ada", key: "ran")
            var changes = try await timers.add([now, now, NewTimer(key: "waits", in: .seconds(60))])
            try await rota.advance()
            #expect(try await timers.get("ran")?.results == ["to": "ada"])
            for key in ["waits", "ran", "never"] { changes.append(try await timers.tryCancel(key)) }
            // This is longer than `keep`, so the finished timer is forgotten.
            try await rota.advance(by: .seconds(10_000))
            changes.append(try await timers.tryCancel("ran"))
            #expect(
                changes.map(\.result) == [
                    .set, .existed, .set, .inTime, .tooLate, .unknown, .unknown,
                ]
            )
        }
    }

    @Test func `lets a timer that is postponed keep its turn in its group`() async throws {
        let started = Mutex<[String?]>([])
        let worker = Worker("shop") {
            On("mail") { run in
                started.withLock { $0.append(run.timer) }
                if run.timer == "a1", run.attempt == 1 { throw Later(.seconds(5)) }
            }.byTimers(groupLimit: 1)
        }
        try await FakeCluster.with(worker) { rota in
            for key in ["a1", "a2", "b1"] {
                try await timers.add(NewTimer(key: key, group: String(key.prefix(1))))
            }
            try await rota.advance(by: .seconds(60))
        }
        // A group runs one timer at a time. While `a1` is postponed, `b1` runs but `a2` waits.
        #expect(started.withLock { $0 } == ["a1", "b1", "a1", "a2"])
    }

    @Test func `throws a failure, and commits the work of its retry once`() async throws {
        let guards = Mutex<Set<String>>([])
        let lastAttempts = Mutex<[Bool]>([])
        let worker = Worker("shop") {
            On("mail") { run in
                lastAttempts.withLock { $0.append(run.isLastAttempt) }
                // Attempt 1 postpones itself, which uses no retry. Attempt 2 commits and then
                // fails. Attempt 3, the only retry, finds the work committed and so succeeds.
                if run.attempt == 1 { throw Later(.seconds(600)) }
                try await run.once { job, instant, _, _ in
                    guards.withLock { $0.insert(job + instant).inserted }
                }
                throw Failed("the reply to the commit was lost")
            }.byTimers(retries: 1)
        }
        try await FakeCluster.with(worker) { rota in
            let key = try await timers.add(NewTimer()).key
            await #expect(throws: Failed.self) { try await rota.advance(by: .seconds(600)) }
            let timer = try await timers.wait(for: key, timeout: .seconds(60))
            // The results count as incomplete because an earlier attempt did the work.
            #expect(timer.state == "done" && timer.resultsIncomplete)
        }
        #expect(lastAttempts.withLock { $0 } == [false, false, true])
    }
}

import StoreFixtures
import API
import LockLease
import Messages
import Operations
import Synchronization
import Testing
import Vocabulary

extension ServiceFixture {
    fileprivate static func hour(_ number: Int) -> Instant {
        start.advanced(by: .seconds(number * 3_600))
    }

    /// From 1:00 until 3:00, which takes two starts out of an hourly job.
    @discardableResult
    fileprivate func addWindow(
        _ jobs: [String] = ["*"],
        _ intent: Intent = .once,
        change: (inout WindowRequest) -> Void = { _ in }
    ) async throws -> WindowView {
        var request = WindowRequest()
        request.jobs = jobs
        request.from = Self.hour(1)
        request.until = Self.hour(3)
        request.reason = "disk"
        request.catchesUp = true
        request.silencesAlerts = true
        change(&request)
        return try await operations.windows.add(request, as: .editor, intent)
    }

    fileprivate func windows() async throws -> [WindowView] {
        try await operations.windows.list(in: "acme").map { $0.view(at: clock.now) }
    }

    fileprivate func silences() async throws -> [String?] {
        try await operations.messageLog.silences(at: clock.now).map(\.subject)
    }

    /// The hours up to 4:00 at which the job is paused.
    fileprivate func pausedHours(of name: String) async throws -> [Int] {
        let job = try await operations.editor.job(name, tenant: "acme").job
        return (1...4).filter { job.isPaused(at: Self.hour($0)) }
    }

    /// Sets the clock to five seconds past `hour`, and records the times of `jobs` as skipped.
    fileprivate func move(to hour: Int, skipping jobs: [String] = []) async throws {
        clock.advance(by: clock.now.duration(to: Self.hour(hour)) + .seconds(5))
        for job in jobs { try await skipUntilNow(job) }
    }

    /// Runs the catch-up once, and returns all pending starts, each as its job and its hour.
    ///
    /// Starts from earlier calls are listed again until they have run.
    fileprivate func catchUp() async throws -> [String] {
        try await operations.windows.catchUpWindows()
        return await waiting().map {
            "\($0.name.name) "
                + "\(Self.start.duration(to: $0.key.scheduledTime).milliseconds / 3_600_000)"
        }
    }
}

@Suite struct `A window` {
    private let shop: ServiceFixture

    init() async throws {
        shop = try ServiceFixture(storeFollowsClock: true)
        for name in ["db/a", "db/b", "web"] { try await shop.makeJob(name) }
    }

    @Test func `pauses and silences its jobs in one commit, and once`() async throws {
        let trial = try await shop.addWindow(["db/*"], .dryRun)
        #expect(trial.starts == 4 && trial.paused == ["db/a", "db/b"])
        #expect(try await shop.windows() == [])
        let first = try await shop.addWindow(["db/*"], .change(RequestID("one")))
        #expect(try await shop.addWindow(["db/*"], .change(RequestID("one"))).id == first.id)
        // The first three notifications are those of creating the jobs.
        #expect(shop.fleet.notifications.dropFirst(3) == ["changed db/a db/b"])
        #expect(try await shop.pausedHours(of: "db/b") == [1, 2])
        #expect(try await shop.pausedHours(of: "web") == [])
        #expect(try await shop.silences() == ["db/*"])
        // Only the starts of `web` are not paused already.
        #expect(try await shop.addWindow(["*"], .dryRun).starts == 2)
    }

    @Test func `leaves nothing behind when it is refused`() async throws {
        try await shop.makeJob("tick", ["shell": "true", "schedule": "@every 1s"])
        try await shop.makeJob("tock", ["shell": "true", "after": "tick"])
        try await shop.makeJob("gate", ["approval": ["by": ["ada"]]])
        try await shop.makeJob("ship", ["shell": "true", "after": "gate"])
        for _ in 0..<Job.plannedPauseLimit {
            try await shop.addWindow(["web"]) { $0.silencesAlerts = false }
        }
        let cases: [(String, (inout WindowRequest) -> Void)] = [
            ("list 1 to 50 names", { $0.jobs = [] }),
            ("No job matches d*x", { $0.jobs.append("d*x") }),
            ("requires a later end time", { $0.until = ServiceFixture.hour(1) }),
            ("at most 28 days", { $0.until = ServiceFixture.hour(700) }),
            // A job that is due every second has 7,200 starts in the two hours.
            ("7200 starts", { $0.jobs.append("tick") }),
            ("tock but not the first job of its chain, so 7200 runs", { $0.jobs.append("tock") }),
            ("only ada", { $0.jobs.append("ship") }),
            ("already has the maximum of 8 planned pauses", { $0.jobs.append("web") }),
            // This case changes the cluster instead: the member `old1` is too old for windows.
            ("old1", { [shop] _ in shop.fleet.outdated.withLock { $0 = [NodeName("old1")] } }),
        ]
        for (words, change) in cases {
            let problem = await #expect(throws: Problem.self) {
                try await shop.addWindow(["db/*"], change: change)
            }
            #expect(problem?.detail.contains(words) == true, "\(problem?.detail ?? words)")
        }
        #expect(try await shop.pausedHours(of: "db/a") == [])
        #expect(try await shop.silences() == [])
    }

    @Test func `warns of the chains that reach into it and out of it`() async throws {
        try await shop.makeJob("fetch", ["shell": "true", "schedule": "@hourly", "serial": true])
        try await shop.makeJob("load", ["shell": "true", "after": "fetch"])
        try await shop.makeJob("pay", ["shell": "true", "after": "load", "schedule": "@daily"])
        let warnings = try await shop.addWindow(["load"], .dryRun) { $0.catchesUp = false }.warnings
        // `pay` has its own schedule but depends on `load`; the chain from `fetch` stops at `load`.
        #expect(warnings.map(\.code) == ["window-precondition-paused", "window-chain-stops"])
        #expect(try await shop.addWindow(["*"], .dryRun).warnings == [])
        // The window would interrupt two runs of the chain, and a serial chain can resume only one.
        let problem = await #expect(throws: Problem.self) { try await shop.addWindow(["load"]) }
        #expect(problem?.reason.code == "window-too-many-cuts")
    }

    @Test func `keeps an edit that comes in between`() async throws {
        // The pause is committed after the window has read the jobs, and before it writes them.
        shop.clock.interrupt { [shop] in
            _ = try? await shop.operations.pauses.pause("web", reason: "hold", as: .editor)
        }
        try await shop.addWindow()
        #expect(try await shop.pause(of: "web")?.reason == "hold")
        #expect(try await shop.pausedHours(of: "db/a") == [1, 2])
    }

    @Test(arguments: [0, 1])
    func `is cancelled without ending a pause with the same reason`(at hour: Int) async throws {
        // A window that has begun would stay listed for its catch-up, so at hour 1 it has none.
        let window = try await shop.addWindow { $0.catchesUp = hour == 0 }
        try await shop.move(to: hour)
        _ = try await shop.operations.pauses.pause("web", reason: "disk", as: .editor)
        await #expect(throws: Problem.self) {
            try await shop.operations.windows.endWindow(window.id, as: .stranger)
        }
        _ = try await shop.operations.windows.endWindow(window.id, as: .editor)
        #expect(try await shop.pausedHours(of: "db/a") == [])
        #expect(try await shop.pause(of: "web")?.reason == "disk")
        #expect(try await shop.silences() == [])
        #expect(try await shop.windows() == [])
    }

    @Test func `that skips is forgotten at its end`() async throws {
        try await shop.addWindow { $0.catchesUp = false }
        try await shop.move(to: 3, skipping: ["web"])
        #expect(try await shop.catchUp() == [])
        #expect(try await shop.store.ledger(under: LedgerKind.window.prefix).isEmpty)
    }
}

@Suite struct `The catch-up of a window` {
    private let shop: ServiceFixture

    init() async throws {
        shop = try ServiceFixture(storeFollowsClock: true)
        try await shop.makeJob("sync")
    }

    @Test func `waits for its end and for the skips, and runs each instant once`() async throws {
        try await shop.addWindow()
        try await shop.move(to: 2)
        #expect(try await shop.catchUp() == [])
        try await shop.move(to: 3)
        #expect(try await shop.catchUp() == [])
        #expect(try await shop.windows().map(\.jobsToCatchUp) == [["sync"]])
        let before = try await shop.store.ledger(under: LedgerKind.window.prefix)
        try await shop.skipUntilNow("sync")
        #expect(try await shop.catchUp() == ["sync 1", "sync 2"])
        #expect(try await shop.windows() == [])

        // Restore the window, as if the node had died before recording the catch-up. Neither the
        // time that has run nor the one that was cancelled may be started again.
        try await shop.runNext(.succeeded)
        for start in await shop.waiting() {
            _ = try await shop.store.cancel(start.id, of: start.key.job, by: "ann")
        }
        try await shop.store.post(before.map { .put($0.key, $0.value) })
        #expect(try await shop.catchUp() == [])
    }

    @Test func `begins when the window is ended early`() async throws {
        let window = try await shop.addWindow()
        try await shop.move(to: 1)
        #expect(
            try await shop.operations.windows.endWindow(window.id, as: .editor).state == .catchingUp
        )
        // A repeated request, as after a lost response, must not give up the catch-up.
        _ = try await shop.operations.windows.endWindow(window.id, as: .editor)
        try await shop.skipUntilNow("sync")
        #expect(try await shop.catchUp() == ["sync 1"])
    }

    @Test func `can be given up`() async throws {
        let window = try await shop.addWindow()
        try await shop.move(to: 3, skipping: ["sync"])
        _ = try await shop.operations.windows.endWindow(window.id, givingUp: true, as: .editor)
        #expect(try await shop.catchUp() == [])
    }

    @Test func `stops in the middle when it is given up`() async throws {
        try await shop.makeJob("tidy")
        let window = try await shop.addWindow()
        try await shop.move(to: 3, skipping: ["sync", "tidy"])
        // Give up once the starts of `sync` are announced, before `tidy` is caught up.
        shop.fleet.afterNextStarts.withLock { [shop] in
            $0 = {
                _ = try? await shop.operations.windows.endWindow(
                    window.id,
                    givingUp: true,
                    as: .editor
                )
            }
        }
        #expect(try await shop.catchUp() == ["sync 1", "sync 2"])
        #expect(try await shop.windows() == [])
    }

    @Test func `is left to a person where the job's versions are gone`() async throws {
        try await shop.addWindow()
        try await shop.move(to: 1)
        try await edit(["timeout": "1m"])
        try await shop.move(to: 3, skipping: ["sync"])
        let versions = try await shop.store.ledger(under: LedgerKind.version.prefix)
        try await shop.store.post(versions.map { .remove($0.key) })
        // The skip at 1:00 precedes the edit, so only a removed version could explain it.
        #expect(try await shop.catchUp() == ["sync 2"])
        #expect(
            try await shop.windows().map(\.catchUpFailure?.code) == ["window-skips-unexplained"]
        )
        let options = BackfillOptions(from: ServiceFixture.hour(1), to: ServiceFixture.hour(2))
        _ = try await shop.operations.backfills.backfill("sync", options, as: .editor)
        #expect(try await shop.catchUp() == ["sync 1", "sync 2"])
        #expect(try await shop.windows() == [])
    }

    @Test func `drops none of the starts that an edit has added`() async throws {
        try await shop.addWindow { $0.until = ServiceFixture.hour(4) }
        // The three hours now have more starts than one catch-up may have, so none is started.
        try await edit(["schedule": "@every 1s"])
        try await shop.move(to: 4, skipping: ["sync"])
        #expect(try await shop.catchUp() == [])
        #expect(try await shop.windows().map(\.catchUpFailure?.code) == ["window-outgrown"])
    }

    private func edit(_ patch: Value, of job: String = "sync") async throws {
        _ = try await shop.operations.jobs.patchJob(
            job,
            with: patch,
            expecting: .anything,
            as: .editor
        )
    }

    @Test func `omits jobs that were added later, released early, or are paused`() async throws {
        try await shop.makeJob("held")
        try await shop.addWindow()
        try await shop.move(to: 0)
        try await shop.makeJob("later")
        _ = try await shop.operations.pauses.pause(
            "later",
            until: ServiceFixture.hour(3),
            as: .editor
        )
        _ = try await shop.operations.pauses.cancelPlannedPauses(of: "sync", as: .editor)
        _ = try await shop.operations.pauses.pause("held", as: .editor)
        try await shop.move(to: 3, skipping: ["sync", "later", "held"])
        #expect(try await shop.catchUp() == [])
        #expect(try await shop.windows() == [])
    }

    @Test func `leaves a cut chain to a person where the job's versions are gone`() async throws {
        try await shop.makeJob("load", ["shell": "true", "after": "sync"])
        try await shop.addWindow(["load"])
        try await shop.move(to: 2)
        _ = try await shop.operations.runs.start("sync", as: .editor)
        try await shop.runNext(.succeeded)
        try await shop.move(to: 3)
        try await edit(["timeout": "1m"], of: "load")
        let versions = try await shop.store.ledger(under: LedgerKind.version.prefix)
        try await shop.store.post(versions.map { .remove($0.key) })
        #expect(try await shop.catchUp() == [])
        #expect(try await shop.windows().map(\.catchUpFailure?.code) == ["window-cut-unexplained"])
    }

    @Test func `goes on with a chain that was cut, once no other pause holds it`() async throws {
        try await shop.makeJob("load", ["shell": "true", "after": "sync"])
        try await shop.addWindow(["load"])
        try await shop.move(to: 2)
        _ = try await shop.operations.runs.start("sync", as: .editor)
        try await shop.runNext(.succeeded)
        try await shop.move(to: 3)
        _ = try await shop.operations.pauses.pause(
            "load",
            until: ServiceFixture.hour(4),
            as: .editor
        )
        #expect(try await shop.catchUp() == [])
        #expect(try await shop.windows().map(\.catchUpFailure?.code) == ["window-awaits-pause"])
        try await shop.move(to: 4)
        #expect(try await shop.catchUp() == ["load 2"])
    }

    @Test func `does not continue a chain interrupted in the first second of a skipping window`()
        async throws
    {
        try await shop.makeJob("load", ["shell": "true", "after": "sync"])
        try await shop.addWindow(["load"])
        try await shop.addWindow(["load"]) { request in
            // This is 200 ms before the time to which `move(to: 2)` sets the clock.
            request.from = ServiceFixture.hour(2).advanced(by: .milliseconds(4_800))
            request.catchesUp = false
        }
        try await shop.move(to: 2)
        _ = try await shop.operations.runs.start("sync", as: .editor)
        try await shop.runNext(.succeeded)
        try await shop.move(to: 3)
        #expect(try await shop.catchUp() == [])
    }

    /// The window from 2:00 until 3:00 skips and is added before or after the outer one, is
    /// cancelled, or catches up too.
    enum Other: CaseIterable { case earlier, later, takenBack, catchingUp }

    @Test(arguments: Other.allCases)
    func `leaves out just what another window has skipped`(_ other: Other) async throws {
        if other != .earlier { try await shop.addWindow { $0.until = ServiceFixture.hour(4) } }
        let inner = try await shop.addWindow { request in
            request.from = ServiceFixture.hour(2)
            request.catchesUp = other == .catchingUp
        }
        if other == .earlier { try await shop.addWindow { $0.until = ServiceFixture.hour(4) } }
        try await shop.move(to: 1)
        if other == .takenBack {
            _ = try await shop.operations.windows.endWindow(inner.id, as: .editor)
        }
        try await shop.move(to: 4, skipping: ["sync"])
        // After an edit, only former versions know the pauses.
        try await edit(["timeout": "1m"])
        let hours = [.earlier, .later].contains(other) ? [1, 3] : [1, 2, 3]
        #expect(try await shop.catchUp() == hours.map { "sync \($0)" })
    }

    @Test func `leaves out what a person's pause has held until it was ended`() async throws {
        _ = try await shop.operations.pauses.pause("sync", reason: "wrong sums", as: .editor)
        try await shop.addWindow()
        try await shop.move(to: 1)
        _ = try await shop.operations.pauses.resume("sync", from: "wrong sums", as: .editor)
        try await shop.move(to: 3, skipping: ["sync"])
        #expect(try await shop.catchUp() == ["sync 2"])
    }

    @Test func `is not taken for done while a restore has yet to bring its jobs`() async throws {
        try await shop.addWindow()
        let admin = Caller(name: "root", tenant: "default", role: .admin, clusterRole: .admin)
        let new = try ServiceFixture(storeFollowsClock: true)
        try await new.move(to: 3)
        let backup = try shop.operations.backups.backup(as: admin)
        let restore = try new.operations.backups.restore(as: admin)
        try await restore.begin(backup.begin())
        try await restore.add(backup.ledger(after: ""))
        try await new.operations.windows.catchUpWindows()
        #expect(try await new.windows().count == 1)
    }

    @Test func `sends nothing into a chain of which a later job is still paused`() async throws {
        try await shop.makeJob("load", ["shell": "true", "after": "sync"])
        try await shop.addWindow(["sync"])
        _ = try await shop.operations.pauses.pause(
            "load",
            until: ServiceFixture.hour(4),
            as: .editor
        )
        try await shop.move(to: 3, skipping: ["sync"])
        #expect(try await shop.catchUp() == [])
        try await shop.move(to: 4)
        #expect(try await shop.catchUp() == ["sync 1", "sync 2"])
    }

    @Test(arguments: [2, 3]) func `is left to a person after a restore`(at hour: Int) async throws {
        try await shop.addWindow()
        try await shop.move(to: hour, skipping: hour == 3 ? ["sync"] : [])
        _ = try await shop.store.acceptHistory()
        try await shop.move(to: 3)
        #expect(try await shop.catchUp() == [])
        #expect(try await shop.windows().map(\.catchUpFailure?.code) == ["window-in-doubt"])
        let options = BackfillOptions(
            from: ServiceFixture.hour(1),
            to: ServiceFixture.hour(2),
            isAgain: true
        )
        _ = try await shop.operations.backfills.backfill("sync", options, as: .editor)
        #expect(try await shop.catchUp() == ["sync 1", "sync 2"])
        #expect(try await shop.windows() == [])
    }

    @Test func `says that a serial chain has lost the data of a cut instant`() async throws {
        try await shop.makeJob("fetch", ["shell": "true", "serial": true])
        try await shop.makeJob("load", ["shell": "true", "after": "fetch"])
        try await shop.addWindow(["load"])
        for hour in 1...2 {
            try await shop.move(to: hour)
            _ = try await shop.operations.runs.start("fetch", as: .editor)
            try await shop.runNext(.succeeded)
        }
        try await shop.move(to: 3)
        #expect(try await shop.catchUp() == ["load 2"])
        #expect(try await shop.windows().map(\.catchUpFailure?.code) == ["window-overtaken"])

        // The failure must stay while the chain is busy, or its incident would close and reopen.
        try await shop.runNext(.succeeded)
        _ = try await shop.operations.runs.start("fetch", as: .editor)
        _ = try await shop.claim(try #require(await shop.waiting().first), by: "busy")
        _ = try await shop.catchUp()
        #expect(try await shop.windows().map(\.catchUpFailure?.code) == ["window-overtaken"])
    }

    @Test func `has a job wait until its precondition is caught up`() async throws {
        try await shop.makeJob("pay", ["shell": "true", "schedule": "30 2 * * *", "after": "sync"])
        try await shop.addWindow()
        try await shop.move(to: 3, skipping: ["sync", "pay"])
        #expect(try await shop.catchUp() == ["sync 1", "sync 2"])
        try await shop.runNext(.succeeded)
        #expect(try await shop.catchUp() == ["sync 2"])
        try await shop.runNext(.succeeded)
        // Both starts of `sync` have now run, so `pay` is started for 2:30.
        #expect(try await shop.catchUp() == ["pay 2"])
    }
}

import API
import LockLease
import Testing
import Vocabulary

@testable import Operations

@Suite struct `The rows of an outbox` {
    private typealias Cells = [OutboxRow.Column: String]

    private let shop: ServiceFixture

    init() async throws {
        shop = try ServiceFixture()
        for job in ["shop/mail", "bank/mail"] {
            try await shop.makeJob(job, ["shell": "cat", "timers": [:]])
        }
    }

    /// Applies `rows`, whose missing cells have defaults; without a key, row N sets the timer
    /// `rowN`.
    private func apply(
        _ rows: [Cells],
        from outbox: String = "shop/outbox"
    ) async -> [OutboxRow.Result] {
        let rows = rows.enumerated().map { number, given in
            let usual: Cells = [
                .uid: "row\(number)", .job: "shop/mail", .operation: "set",
                .due: "2030-01-01T00:00:00Z",
            ]
            return OutboxRow(.array(OutboxRow.Column.allCases.map { .of(given[$0] ?? usual[$0]) }))
        }
        return await shop.operations.timers.apply(rows, from: Caller.editor.job(outbox))
    }

    private func timer(_ key: String) async throws -> TimerRecord {
        try await shop.operations.timers.timer(key, of: "shop/mail", as: .editor)
    }

    @Test(
        arguments: [
            // The number is the expected due time, in seconds after the start of 2030.
            ([.due: "2030-01-01 02:00:00.000001+02"], 0), ([.due: "2030-01-01 00:00:00.000Z"], 0),
            ([.delay: "1800"], 1_800), ([.delay: "1.0e3", .payload: "null"], 1_000),
        ] as [([OutboxRow.Column: String], Int64)]
    )
    func `give times as databases write them`(
        cells: [OutboxRow.Column: String],
        seconds: Int64
    ) async throws {
        #expect(await apply([cells]) == [.applied(note: nil)])
        let plan = try await timer("row0").plan
        let startOf2030: Int64 = 1_893_456_000
        #expect(
            plan.due == Instant(unixSeconds: startOf2030 + seconds) && plan.data.payload.isEmpty
        )
    }

    @Test(
        arguments: [
            // Each case has invalid cells, and a word that their refusal must contain.
            ([.due: "2030-01-01 00:00:00"], "due"), ([.due: "2300-01-01T00:00:00Z"], "100 years"),
            ([.delay: "nan"], "delay_seconds"), ([.operation: "delete"], "op"),
            ([.payload: "{"], "payload"),
            ([.parameters: #"{"day": 1}"#], "day"), ([.uid: ""], "uid"), ([.builds: "7"], "builds"),
            // These 40,000 characters have 80,000 bytes, and the limit is 65,536 bytes.
            ([.payload: "\"\(String(repeating: "é", count: 40_000))\""], "limit"),
        ] as [([OutboxRow.Column: String], String)]
    )
    func `wait behind a refused row of their key`(
        cells: [OutboxRow.Column: String],
        words: String
    ) async {
        let results = await apply([cells.merging([.key: "k"]) { $1 }, [.key: "k"], [.key: "other"]])
        #expect(results[0].value.string?.contains(words) == true, "\(results[0])")
        #expect(results.dropFirst() == [.waiting, .applied(note: nil)])
    }

    @Test func `change nothing when they are sent again`() async throws {
        // One call applies at most 16 rows of a key, so the last of these has to wait.
        let replacements = (1...40).map {
            [.key: "k", .operation: "replace", .payload: "\($0)"] as Cells
        }
        let rows = [[:], [.key: "k"], [.key: "k", .operation: "cancel"]] + replacements
        let first = await apply(rows)
        let timers = try await [timer("row0"), timer("k")]
        #expect(await apply(rows) == first && first.last == .waiting)
        #expect(try await [timer("row0"), timer("k")] == timers)
    }

    /// In `steps`, `set` and `cancel` are rows, and `request` is a cancel through the API.
    @Test(arguments: [
        ("set cancel set", TimerState.waiting), ("cancel set", .waiting),
        ("set set cancel", .cancelled),
        // A request may have overtaken the row that sets the timer, so its cancellation holds.
        ("request set", .cancelled), ("request cancel set", .cancelled),
        ("set request set", .cancelled), ("set cancel request set", .cancelled),
    ])
    func `set a key again that a row has cancelled, but not one that a request has`(
        steps: String,
        state: TimerState
    ) async throws {
        var rows: [Cells] = []
        for step in steps.split(separator: " ") {
            if step == "request" {
                let cancel = modified(TimerItem()) {
                    ($0.operation, $0.key) = (OpenEnum(.cancel), "k")
                }
                _ = try await shop.operations.timers.changeTimers(
                    of: "shop/mail",
                    [cancel],
                    as: .editor
                )
            } else {
                rows.append([.key: "k", .operation: String(step)])
                _ = await apply(rows)
            }
        }
        // Once more, as after a crash before the rows were deleted.
        _ = await apply(rows)
        #expect(try await timer("k").state == state)
    }

    @Test func `are not sent again once their timer may have been forgotten`() async throws {
        let old: Cells = [.sent: "2001-01-01T00:00:00Z"]
        // The timer of row 0 exists. Row 1 is as old but has none, so it is refused, and row 2,
        // which has the same key, waits behind it. Row 3 is not too old.
        _ = await apply([[:]])
        let results = await apply([old, old, [.key: "row1"], [.sent: "2099-01-01T00:00:00Z"]])
        #expect(results[1].value.string?.contains("timers.keep") == true)
        #expect(
            [results[0], results[2], results[3]] == [
                .applied(note: nil), .waiting, .applied(note: nil),
            ]
        )
        await #expect(throws: Problem.self) { try await timer("row1") }
    }

    @Test func `say that a key was taken`() async {
        let results = await apply([[.key: "k"], [.key: "k"]])
        let note = "the timer k of shop/mail exists already and is waiting, so it was not set"
        #expect(results == [.applied(note: nil), .applied(note: note)])
    }

    @Test(arguments: [("shop/outbox", [true, false]), ("outbox", [true, true])])
    func `reach the jobs of their app, or else of their tenant`(
        outbox: String,
        reached: [Bool]
    ) async {
        let results = await apply([[:], [.job: "bank/mail"]], from: outbox)
        #expect(results.map { $0 == .applied(note: nil) } == reached)
    }

    @Test(arguments: [
        // The outbox's app is its name up to the last slash. Both jobs have workers of `Shop`.
        ("team/shop/outbox", "team/bank/mail", false), ("shop/outbox", "invoice", true),
    ])
    func `find an app whose name has a slash or a capital`(
        outbox: String,
        job: String,
        isReached: Bool
    ) async throws {
        try await shop.makeJob(job, ["worker": ["app": "Shop", "handler": "mail"], "timers": [:]])
        #expect((await apply([[.job: job]], from: outbox) == [.applied(note: nil)]) == isReached)
    }

    /// An outbox named just `shop` has no app in its name, so it would reach the whole tenant.
    @Test(arguments: [("shop/outbox", true), ("shop", false)])
    func `cannot be given the whole tenant by an app's token`(name: String, isTaken: Bool) async {
        let spec: Value = ["sql": ["connection": "db", "outbox": "rota_outbox"]]
        let editor = modified(Caller.editor) { $0.app = "shop" }
        let added = await ifSuccessful {
            try await shop.operations.jobs.add(name, spec, as: editor)
        }
        #expect((added != nil) == isTaken)
    }

    @Test(
        arguments: [
            // Each of these is refused in an outbox job, with one error that names the field.
            ["schedule": "@hourly"], ["overlap": "allow"], ["overlap": "forbid"], ["shards": 2],
            ["timers": [:]],
            ["timeout": "5s"],
            ["last_day": "2030-01-01"], ["sql": ["connection": "db", "outbox": "a; DROP TABLE b"]],
            ["sql": ["connection": "db", "outbox": "a", "once": true]],
            ["sql": ["connection": "db", "outbox": "a", "statement": "SELECT 1"]],
        ] as [[String: Value]]
    )
    func `have a job that nothing interrupts`(fields: [String: Value]) async {
        let spec: Value = ["sql": ["connection": "db", "outbox": "rota_outbox"]]
        let problem = await #expect(throws: Problem.self) {
            try await shop.makeJob("outbox", spec.with(fields))
        }
        #expect(
            problem?.errors.count == 1
                && problem?.errors[0].pointer.contains(fields.keys.joined()) == true
        )
    }
}

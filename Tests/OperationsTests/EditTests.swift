import LockLease
import Operations
import Testing
import Vocabulary

@Suite struct `Edits of jobs` {
    private let other: Value = ["shell": "false", "schedule": "0 * * * *"]

    @Test func `without a version apply on top of concurrent edits`() async throws {
        let fixture = try ServiceFixture()
        let operations = fixture.operations
        let first = try await fixture.makeJob("a").version
        func replace(_ expectation: ObjectExpectation) async throws -> WrittenObject {
            // Another edit pauses the job after `replace` has read it, and before it writes.
            fixture.clock.interrupt {
                _ = try? await operations.pauses.pause("a", reason: "moving", as: .editor)
            }
            return
                try await operations
                .jobs.replace("a", with: other, expecting: expectation, as: .editor)
        }
        // After that pause, an edit that names the first version fails, but `.present` succeeds.
        let based = await #expect(throws: Problem.self) {
            try await asReported { try await replace(.versions([first])) }
        }
        #expect(based?.kind == .changed)
        // The job was created, paused during each of the two edits, and replaced once.
        #expect(try await replace(.present).record.version == Version(4))
        #expect(try await fixture.pause(of: "a")?.reason == "moving", "the pause was undone")
    }

    @Test func `with an old version are refused, and give the current version`() async throws {
        let fixture = try ServiceFixture()
        let first = try await fixture.makeJob("a").version
        _ = try await fixture.operations.pauses.pause("a", as: .editor)
        let problem = await #expect(throws: Problem.self) {
            try await asReported {
                try await fixture.operations.jobs.patchJob(
                    "a",
                    with: ["shell": "false"],
                    expecting: .versions([first]),
                    as: .editor
                )
            }
        }
        #expect(problem?.kind == .changed)
        #expect(problem?.extra["current_version"] == 2)
        let record = try await fixture.operations.editor.job("a", tenant: "acme").record
        #expect(record.version == Version(2))
    }

    @Test func `are made once under one id`() async throws {
        let fixture = try ServiceFixture()
        let once = Intent.change(RequestID("r1"))
        let first = try await fixture.operations.jobs.add("a", other, as: .editor, once)
        let again = try await fixture.operations.jobs.add("a", other, as: .editor, once)
        #expect(first.isNew && again.record == first.record)
        let problem = await #expect(throws: Problem.self) {
            try await asReported { try await fixture.operations.jobs.add("a", other, as: .editor) }
        }
        #expect(problem?.kind == .nameTaken)
    }

    @Test func `change nothing in a dry run, but are still validated`() async throws {
        let fixture = try ServiceFixture()
        let made = try await fixture.makeJob("a")
        // A dry run must send the nodes no further notification.
        let words = fixture.fleet.notifications
        let tried = try await fixture.operations.pauses.pause(
            "a",
            reason: "x",
            as: .editor,
            .dryRun
        )
        #expect(tried.version == Version(2))
        _ = try await fixture.operations.jobs.remove(
            "a",
            expecting: .present,
            as: .editor,
            .dryRun
        )
        #expect(try await fixture.operations.editor.record(made.key) == made)
        #expect(fixture.fleet.notifications == words)
        let problem = await #expect(throws: Problem.self) {
            try await fixture.operations.jobs.add("b", ["shel": "true"], as: .editor, .dryRun)
        }
        #expect(problem?.errors.first?.pointer == "#/spec/shel")
    }

    @Test func `of a missing job fail or create it, depending on the precondition`() async throws {
        let fixture = try ServiceFixture()
        let key = ObjectKey(tenant: "acme", kind: .job, name: "a")
        func replace(_ expectation: ObjectExpectation) async throws -> WrittenObject {
            try await fixture.operations
                .jobs.replace("a", with: other, expecting: expectation, as: .editor)
        }
        // `.present` and `.versions` need an existing job; `.anything` creates or replaces it.
        let lacking = await #expect(throws: Problem.self) { try await replace(.present) }
        #expect(lacking == .lacking(key))
        let gone = await #expect(throws: Problem.self) {
            try await replace(.versions([Version(3)]))
        }
        #expect(gone?.kind == .notFound)
        #expect(try await replace(.anything).isNew)
        #expect(try await !replace(.anything).isNew)
    }

    @Test func `notify the nodes`() async throws {
        let fixture = try ServiceFixture()
        try await fixture.makeJob("a")
        _ = try await fixture.operations.jobs.remove("a", expecting: .anything, as: .editor)
        #expect(fixture.fleet.notifications == ["changed a", "changed a"])
    }
}

@Suite struct Pauses {
    @Test func `end by reason, and a job runs when all have ended`() async throws {
        let fixture = try ServiceFixture()
        let operations = fixture.operations
        try await fixture.makeJob("a")
        _ = try await operations.pauses.pause("a", reason: "disk", as: .editor)
        _ = try await operations.pauses.pause("a", reason: "audit", as: .editor)
        _ = try await operations.pauses.resume("a", from: "disk", as: .editor)
        #expect(try await fixture.pause(of: "a")?.reason == "audit")
        let free = try await operations.pauses.resume("a", as: .editor)
        #expect(try await fixture.pause(of: "a") == nil)
        // What is not paused stays as it is.
        #expect(try await operations.pauses.resume("a", as: .editor) == free)
    }

    @Test func `that would be over already are refused`() async throws {
        let fixture = try ServiceFixture()
        try await fixture.makeJob("a")
        let problem = await #expect(throws: Problem.self) {
            try await fixture.operations.pauses.pause("a", until: ServiceFixture.start, as: .editor)
        }
        #expect(problem?.errors.first?.pointer == "#/until")
    }
}

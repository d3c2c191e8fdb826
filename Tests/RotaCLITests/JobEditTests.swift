import Platform
import RotaCLI
import Synchronization
import TestSupport
import Testing
import Vocabulary

/// Saved edits that are resumed after another user has changed the job.
@Suite struct JobEditTests {
    /// A master with jobs that change as the test says.
    private final class Master: Sendable {
        private struct Job {
            var version = 3
            var spec = #"{"owner":"ops","schedule":"0 3 * * *","retries":{"limit":2}}"#
            var refuses = false
        }

        private let job = Mutex(Job())

        /// The other user's change to the job.
        func change(to spec: String) {
            job.withLock { job in
                job.version += 1
                job.spec = spec
            }
        }

        func refuseEdits(_ refuses: Bool) { job.withLock { $0.refuses = refuses } }

        func answer(_ call: APICall) -> ClientResponse {
            let job = job.withLock { $0 }
            if call.method == "PUT", job.refuses { return Canned.problem(412, "It was changed") }
            return Canned.json(
                #"{"kind":"job","name":"etl","version":\#(job.version),"updated_by":"wang","#
                    + #""spec":\#(job.spec)}"#
            )
        }
    }

    private let master = Master()

    private func system() -> FakeSystem {
        let master = master
        return FakeSystem(answer: { call throws(APITransportError) in master.answer(call) })
    }

    /// A system in which the edit `from` to `to` failed and is kept.
    private func systemWithSavedEdit(_ from: String, _ to: String) async -> FakeSystem {
        let fake = system()
        fake.state.withLock { $0.edit = { $0.replacing(from, with: to) } }
        master.refuseEdits(true)
        #expect(await fake.rota("job", "edit", "etl") == .conflict)
        master.refuseEdits(false)
        fake.state.withLock { $0.edit = { $0 } }
        return fake
    }

    private func lastChange(_ fake: FakeSystem) -> String? {
        fake.calls.last { $0.method == "PUT" }.map { String(decoding: $0.body, as: UTF8.self) }
    }

    @Test func `another user's concurrent change is kept`() async throws {
        let fake = await systemWithSavedEdit("ops", "li")
        master.change(
            to: #"{"owner":"ops","schedule":"0 4 * * *","retries":{"limit":2},"timeout":"5m"}"#
        )
        #expect(await fake.rota("job", "edit", "etl", "--from-saved") == .done)
        #expect(
            lastChange(fake) == """
                {"name":"etl","spec":{"owner":"li","retries":{"limit":2},\
                "schedule":"0 4 * * *","timeout":"5m"}}
                """
        )
        let version = fake.calls.last?.headers.first { $0.name == "If-Match" }?.value
        #expect(version == "\"4\"")
        let left = fake.state.withLock { $0.files.keys.filter { $0.contains("edit") } }
        #expect(left.isEmpty, "\(left)")
        try expectGolden(fake.transcript, named: "job-edit-merged.txt")
    }

    @Test func `a conflict must be resolved by hand, and not by saving it unchanged`()
        async throws
    {
        let fake = await systemWithSavedEdit("limit: 2", "limit: 5")
        master.change(to: #"{"owner":"wang","schedule":"0 3 * * *","retries":{"limit":3}}"#)
        let before = fake.calls.count { $0.method == "PUT" }
        #expect(await fake.rota("job", "edit", "etl", "--from-saved") == .conflict)
        // The conflict remains on a second attempt, and after an unrelated change to the job.
        #expect(await fake.rota("job", "edit", "etl", "--from-saved") == .conflict)
        master.change(
            to: #"{"owner":"wang","schedule":"0 3 * * *","retries":{"limit":3},"timeout":"1m"}"#
        )
        #expect(await fake.rota("job", "edit", "etl", "--from-saved") == .conflict)
        #expect(fake.calls.count { $0.method == "PUT" } == before)
        let seen = Mutex("")
        fake.state.withLock { state in
            state.edit = { text in
                seen.withLock { $0 = text }
                // Deleting the marker lines resolves the conflict in favor of this edit.
                return text.split(separator: "\n").filter { !$0.hasPrefix("# CONFLICT") }
                    .joined(separator: "\n")
            }
        }
        #expect(await fake.rota("job", "edit", "etl", "--from-saved") == .done)
        #expect(
            lastChange(fake) == """
                {"name":"etl","spec":{"owner":"wang","retries":{"limit":5},\
                "schedule":"0 3 * * *","timeout":"1m"}}
                """
        )
        try expectGolden(
            fake.transcript + seen.withLock { $0 },
            named: "job-edit-conflict.txt"
        )
    }

    @Test func `a line of a script is no conflict, however it begins`() async {
        let script = "shell: |\n    # CONFLICT handling\n    true\n  owner: li"
        let fake = await systemWithSavedEdit("owner: ops", script)
        #expect(await fake.rota("job", "edit", "etl", "--from-saved") == .done, "\(fake.errors)")
        #expect(lastChange(fake)?.contains("# CONFLICT handling") == true)
    }

    @Test func `an unresolved conflict stays unresolved however it is saved`() async {
        for save in [
            { $0.replacing("\n", with: "\r\n") }, { "\u{FEFF}" + $0 },
            { $0.replacing("\n", with: "\r") }, { "---\n" + $0 },
        ] as [@Sendable (String) -> String] {
            let fake = await systemWithSavedEdit("limit: 2", "limit: 5")
            master.change(to: #"{"owner":"wang","schedule":"0 3 * * *","retries":{"limit":3}}"#)
            fake.state.withLock { $0.edit = save }
            #expect(await fake.rota("job", "edit", "etl", "--from-saved") == .conflict)
            // Restore the original spec for the next round.
            master.change(to: #"{"owner":"ops","schedule":"0 3 * * *","retries":{"limit":2}}"#)
        }
    }

    /// Each row has this user's spec, the other user's, and the number of conflicts between them.
    ///
    /// Both start from the spec of `Master.Job`. A field conflicts if both users have changed or
    /// removed it, with different results.
    @Test(
        arguments: [
            (#"{"owner":"li"}"#, #"{"schedule":"0 3 * * *","retries":{"limit":2}}"#, 1),
            (#"{"schedule":"0 3 * * *"}"#, #"{"owner":"ops","schedule":"0 3 * * *"}"#, 0),
            (#"{"schedule":"0 3 * * *"}"#, #"{"owner":"x","schedule":"0 3 * * *"}"#, 1),
            (#"{"owner":"ops","retries":3}"#, #"{"owner":"ops","retries":{"limit":4}}"#, 1),
            (
                #"{"owner":"ops","labels":["a"],"retries":{"limit":2}}"#,
                #"{"owner":"ops","labels":["a"],"retries":{"limit":2,"backoff":"1s"}}"#, 0
            ),
        ]
    )
    func `removing, adding and changing are distinguished`(
        mine: String,
        theirs: String,
        conflicts: Int
    ) async {
        let fake = system()
        fake.state.withLock { $0.edit = { _ in "{\"spec\":\(mine)}" } }
        master.refuseEdits(true)
        #expect(await fake.rota("job", "edit", "etl") == .conflict)
        master.change(to: theirs)
        let seen = Mutex("")
        fake.state.withLock { state in
            state.edit = { text in
                seen.withLock { $0 = text }
                return text
            }
        }
        await fake.rota("job", "edit", "etl", "--from-saved")
        let lines = seen.withLock { $0 }.split(separator: "\n")
        #expect(lines.count { $0.hasPrefix("# CONFLICT") } == conflicts, "\(lines)")
    }

    @Test func `an unreadable text merges others' changes once it is readable`() async {
        let fake = system()
        fake.state.withLock { $0.edit = { _ in "spec: [" } }
        #expect(await fake.rota("job", "edit", "etl") == .failed)
        #expect(fake.errors.contains("--from-saved"))
        master.change(to: #"{"owner":"ops","schedule":"0 4 * * *","retries":{"limit":2}}"#)
        let fixed = #"{"spec":{"owner":"li","schedule":"0 3 * * *","retries":{"limit":2}}}"#
        fake.state.withLock { $0.edit = { _ in fixed } }
        #expect(await fake.rota("job", "edit", "etl", "--from-saved") == .done)
        #expect(
            lastChange(fake) == """
                {"name":"etl","spec":{"owner":"li","retries":{"limit":2},"schedule":"0 4 * * *"}}
                """
        )
    }

    @Test func `texts of other jobs, tenants and clusters are other files`() async {
        let fake = await systemWithSavedEdit("ops", "li")
        master.refuseEdits(true)
        let ways = [
            ["a/b"], ["a-b"], ["etl", "--tenant", "x"], ["etl", "--url", "http://m2"],
        ]
        for way in ways {
            let words = ["job", "edit"] + way
            let before = fake.state.withLock { $0.files.count }
            #expect(await RotaProgram.run(words + ["--from-saved"], in: fake.system) == .notFound)
            fake.state.withLock { $0.edit = { $0.replacing("ops", with: "li") } }
            #expect(await RotaProgram.run(words, in: fake.system) == .conflict, "\(way)")
            // A saved edit consists of two files: the draft, and the spec that it started from.
            #expect(fake.state.withLock { $0.files.count } == before + 2, "\(way)")
        }
    }
}

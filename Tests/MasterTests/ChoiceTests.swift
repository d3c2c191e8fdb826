import Documents
import RotaCLI
import Synchronization
import Testing
import Vocabulary

/// Guards against a command that hits more, or other things, than were meant.
@Suite struct `A command that selects objects` {
    private func waitingJobs(_ options: String = "", _ cli: TestCLI) async -> [String] {
        await cli.done("run list --state waiting -o json \(options)").document.items("items")
            .map { $0.text("job") }
    }

    @Test func `refuses an empty filter term or a conflicting combination of filters`() async throws
    {
        try await TestCLI.with { cli in
            for name in ["web/a", "db"] {
                try await cli.cluster.makeJob(name, ["shell": "true", "labels": ["x", "team=x"]])
            }
            for choice in [
                "--filter name:", "--filter name:web/,", "--filter 'name: state:new'",
                "'web/*' --filter name:db", "--label x --filter name:db",
                "--label team=x --filter name:db", #"--filter 'name:""'"#, #"--filter '""'"#,
            ] {
                #expect(await cli.rota("job rm \(choice) --yes").code == .usage, "\(choice)")
            }
            await cli.done("job set --filter name:web/ owner=ada")
            #expect(await cli.done("job list --filter owner:ada -o name").output == "job/web/a\n")
            #expect(await cli.done("job list -o name").output == "job/db\njob/web/a\n")
        }
    }

    @Test func `matches a name prefix that equals the name of the kind`() async throws {
        try await TestCLI.with { cli in
            // `-o name` puts the kind before the name, so `pool/b1` is printed as `pool/pool/b1`.
            for name in ["pool/a", "pool/b1", "b2"] { await cli.done("pool add \(name) limit=1") }
            #expect(await cli.done("pool rm 'pool/b*' --yes -o name").output == "pool/pool/b1\n")
            #expect(await cli.done("pool rm 'pool/*' --yes -o name").output == "pool/pool/a\n")
            #expect(await cli.rota("pool rm 'pool/*' --yes").code == .notFound)
            #expect(await cli.rota("pool rm 'pool/b*' --yes").code == .notFound)
            #expect(await cli.done("pool list -o name").output == "pool/b2\n")
        }
    }

    @Test func `finds the run of a job whose name looks like a run or start id`() async throws {
        try await TestCLI.with { cli in
            var runs: [String: String] = [:]
            for name in ["db", "42", "run/db", "start/db", "job/db"] {
                try await cli.cluster.makeJob(name, ["shell": "true", "schedule": "@daily"])
                runs[name] = try await cli.makeRuns(1, of: name, ending: nil)[0]
            }
            // A word that is a job's full name means that job; otherwise `job/` states the kind.
            // Without `--yes`, `kill` only asks, and its question names the run that it has found.
            for (word, job) in [
                ("job/42", "42"), ("run/db", "run/db"), ("start/db", "start/db"),
                ("job/db", "job/db"),
            ] {
                let question = await cli.rota("kill \(word)").errors
                #expect(question.contains("Kill run \(runs[job] ?? "-")"), "\(word): \(question)")
            }
        }
    }

    @Test func `finds a job's newest run with an app's token too`() async throws {
        try await TestCLI.with { cli in
            try await cli.cluster.makeJob("bill/j", ["shell": "true", "schedule": "@daily"])
            let run = try await cli.makeRuns(1, of: "bill/j", ending: .failed)[0]
            let token = await cli.done("token add ci --role editor --app bill").output
            cli.state.withLock { $0.input = Array(token.utf8) }
            #expect(
                await cli.done("run show bill/j --token-file - -o name").output == "run/\(run)\n"
            )
        }
    }

    @Test func `lets an app's token add only new jobs of that app`() async throws {
        try await TestCLI.with { cli in
            let token = await cli.done("token add ci --role editor --app bill").output
            func add(_ name: String) async -> ExitCode {
                cli.state.withLock { $0.input = Array(token.utf8) }
                return await cli.rota("job add \(name) --shell true --token-file -").code
            }
            #expect(await add("bill/j") == .done)
            #expect(await add("bill/j") == .conflict)
            #expect(await add("other/j") == .notAllowed)
        }
    }

    @Test func `refuses a drain deadline in the past`() async throws {
        try await TestCLI.populated { cli in
            #expect(await cli.rota("node drain north --deadline yesterday --yes").code == .usage)
            await cli.done("node drain north --deadline now --yes")
        }
    }

    @Test func `changes all matched jobs, even if one comes after another`() async throws {
        try await TestCLI.with { cli in
            try await cli.cluster.makeJob("etl/z")
            try await cli.cluster.makeJob("etl/a", ["shell": "true", "after": "etl/z"])
            // Removing `after` from `etl/a` must not keep the edit of `etl/z` from applying.
            await cli.done("job set 'etl/*' after= owner=ada")
            let changed = await cli.done("job list --filter owner:ada -o name")
            #expect(changed.output == "job/etl/a\njob/etl/z\n")
        }
    }

    @Test func `reports the jobs that it started before one was refused`() async throws {
        try await TestCLI.with { cli in
            try await cli.cluster.makeJob(
                "a",
                ["shell": "true", "parameters": ["x": ["default": "1"]]]
            )
            try await cli.cluster.makeJob("b")
            // Only `a` has the parameter `x`, so `b` is refused after `a` has been started.
            let outcome = await cli.rota("job run a b -p x=2 --wait")
            #expect(outcome.code == .failed && outcome.output.contains("job/a will run"))
            #expect(await waitingJobs("--since 1h", cli) == ["a"])
            // Here `1h` means an hour ago, which is before the start was requested.
            #expect(await waitingJobs("--to 1h", cli) == [])
            #expect(await waitingJobs("--from tomorrow", cli) == [])
        }
    }

    @Test(arguments: ["pool add db limit=1", "secret add db"])
    func `does not overwrite an object that was added concurrently`(line: String) async throws {
        try await TestCLI.with { cli in
            let other = try await TestCLI(at: cli.cluster)
            other.state.withLock { $0.input = Array("a".utf8) }
            cli.state.withLock { state in
                state.input = Array("b".utf8)
                // The other user adds the object just before this command's first write.
                state.interruption = { await other.done(line + " description=theirs") }
            }
            #expect(await cli.rota(line).code == .conflict)
            let shown = await cli.done("\(line.prefix { $0 != " " }) show db -o json").document
            #expect(shown["spec"]?["description"] == "theirs")
        }
    }
}

import RotaCLI
import TestSupport
import Testing
import Vocabulary

@Suite(.tags(.integration)) struct `The commands for windows` {
    @Test(arguments: TestStore.all)
    func `plan a window for many jobs, and cancel it`(_ store: TestStore) async throws {
        try await ChainCLI.with(store) { chain in
            let cli = chain.cli
            let jobs: [Value] = (0..<200).map {
                ["name": .string("db/\($0)"), "spec": ["shell": "true", "schedule": "@daily"]]
            }
            _ = try await cli.cluster.ask("POST", "/v1/apply", ["items": .array(jobs)])
            let line = "window add '*' --for 24h --reason disk --no-alerts"
            // The 200 daily jobs and the fixture's `extract` each start once in 24 hours.
            #expect(await cli.done(line + " --plan").output.contains("201 starts to skip"))
            #expect(await cli.done("window list -o name").output == "")

            let id = await cli.done(line + " -o json").document.text("id")
            #expect(await cli.done("job show load").output.contains("disk (window \(id))"))
            #expect(await cli.done("silence list").output.contains(id))
            try await cli.catchUp()
            // The agenda's `pauses` leave out those of windows.
            #expect(try await cli.get("agenda?filter=extract")["pauses"] == [])

            // Without `--yes`, the command only says what it would do.
            #expect(await cli.rota("window rm \(id)").errors.contains("End window/\(id)"))
            await cli.done("window rm \(id) --yes")
            try await cli.catchUp()
            for list in ["window list", "silence list", "job list --filter state:paused"] {
                #expect(await cli.done("\(list) -o name").output == "", "\(list)")
            }
            #expect(try await cli.get("audit").column("action").first == "window.delete")
        }
    }

    @Test func `are known to why, and to a job's history`() async throws {
        try await ChainCLI.with { chain in
            let cli = chain.cli
            let next = try await cli.get("jobs/extract")["status"]?.text("next") ?? ""
            let line = "window add extract --from \(next) --for 1h --catch-up -o json"
            let id = await cli.done(line).document.text("id")
            for job in ["extract", "load"] {
                let why = await cli.done("why \(job) --at \(next)").output
                #expect(why.contains("caught up after the window \(id) ends"), "\(why)")
            }
            let versions = try await cli.get("jobs/extract/versions").column("diff")
            #expect(versions.first?.array?.contains { $0.string?.contains(id) == true } == true)
        }
    }

    @Test func `need an end, and jobs that are there`() async throws {
        try await ChainCLI.with { chain in
            #expect(await chain.cli.rota("window add load").code == .usage)
            #expect(await chain.cli.rota("window add load lode --for 1h").code == .notFound)
        }
    }
}

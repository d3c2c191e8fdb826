import RotaCLI
import TestSupport
import Testing
import Vocabulary

@Suite(.tags(.integration)) struct `The commands for windows` {
    @Test(arguments: YardStore.all)
    func `plan a window for many jobs, and cancel it`(_ store: YardStore) async throws {
        try await ChainDesk.with(store) { chain in
            let desk = chain.desk
            let jobs: [Value] = (0..<200).map {
                ["name": .string("db/\($0)"), "spec": ["shell": "true", "schedule": "@daily"]]
            }
            _ = try await desk.cluster.ask("POST", "/v1/apply", ["items": .array(jobs)])
            let line = "window add '*' --for 24h --reason disk --no-alerts"
            #expect(await desk.done(line + " --plan").output.contains("201 starts to skip"))
            #expect(await desk.done("window list -o name").output == "")

            let id = await desk.done(line + " -o json").document.text("id")
            #expect(await desk.done("job show load").output.contains("disk (window \(id))"))
            #expect(await desk.done("silence list").output.contains(id))
            try await desk.catchUp()
            #expect(try await desk.get("agenda?filter=extract")["pauses"] == [])

            #expect(await desk.rota("window rm \(id)").errors.contains("End window/\(id)"))
            await desk.done("window rm \(id) --yes")
            try await desk.catchUp()
            for list in ["window list", "silence list", "job list --filter state:paused"] {
                #expect(await desk.done("\(list) -o name").output == "", "\(list)")
            }
            #expect(try await desk.get("audit").column("action").first == "window.delete")
        }
    }

    @Test func `are known to why, and to a job's history`() async throws {
        try await ChainDesk.with { chain in
            let desk = chain.desk
            let next = try await desk.get("jobs/extract")["status"]?.text("next") ?? ""
            let line = "window add extract --from \(next) --for 1h --catch-up -o json"
            let id = await desk.done(line).document.text("id")
            for job in ["extract", "load"] {
                let why = await desk.done("why \(job) --at \(next)").output
                #expect(why.contains("caught up after the window \(id) ends"), "\(why)")
            }
            let versions = try await desk.get("jobs/extract/versions").column("diff")
            #expect(versions.first?.array?.contains { $0.string?.contains(id) == true } == true)
        }
    }

    @Test func `need an end, and jobs that are there`() async throws {
        try await ChainDesk.with { chain in
            #expect(await chain.desk.rota("window add load").code == .usage)
            #expect(await chain.desk.rota("window add load lode --for 1h").code == .notFound)
        }
    }
}

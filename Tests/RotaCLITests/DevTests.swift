import ClusterAccess
import Platform
import RotaCLI
import Synchronization
import Testing
import Vocabulary

@Suite struct `The plan of a development cluster` {
    @Test func `skips ports that are in use, and keeps each pair together`() throws {
        // Each member needs two ports in a row, so 8480 rules out 8481, and 8485 rules out 8484.
        let plan = try #require(
            DevPlan(in: "/d", nodes: 2, from: 8_480) { ![8_480, 8_485].contains($0) }
        )
        #expect(plan.members.map(\.name) == ["m1", "n1", "n2"])
        #expect(plan.members.map(\.port) == [8_482, 8_486, 8_488])
        #expect(plan.context.urls == ["http://127.0.0.1:8482"])
    }

    @Test func `fails if too few ports are free`() {
        // A master and a node need four ports, but only three are free, or two exist.
        #expect(DevPlan(in: "/d", nodes: 1, from: 8_480) { $0 < 8_483 } == nil)
        #expect(DevPlan(in: "/d", nodes: 1, from: 65_534) { _ in true } == nil)
    }

    @Test func `listens on loopback only, and reads nothing outside its folder`() throws {
        let plan = try #require(DevPlan(in: "/d", nodes: 1, from: 8_480) { _ in true })
        for member in plan.members {
            let words = plan.arguments(of: member)
            let values = Dictionary(zip(words, words.dropFirst())) { first, _ in first }
            #expect(
                ["--listen", "--gossip"].allSatisfy { values[$0]?.hasPrefix("127.0.0.1:") == true }
            )
            for option in member.isMaster ? ["--data"] : ["--data", "--host-rule", "--secrets"] {
                #expect(values[option]?.hasPrefix("/d/") == true)
            }
        }
    }

    @Test func `refuses a folder with foreign files`() {
        // A folder may be used if it has the marker file, or nothing but the context's own files.
        let folders = [[], ["lock"], ["made-by-rota-dev", "store.db"], ["store.db"], [".git"]]
        #expect(folders.map(DevPlan.mayUseFolder) == [true, true, true, false, false])
    }

    @Test func `has every node that its folder has had`() {
        #expect(DevPlan.nodeCount(among: ["token", "m1"]) == 0)
        // The highest node number counts; `n77` is ignored, since there are at most 9 nodes.
        #expect(DevPlan.nodeCount(among: ["n1", "n3", "m1", "n77"]) == 3)
    }
}

/// Guards against a command that goes to another cluster than its caller means.
@Suite struct `The context of a development cluster` {
    private let url = "http://127.0.0.1:8480"

    private func system(_ fake: FakeSystem, isRunning: Bool = true) -> CommandEnvironment {
        var system = fake.system
        system.devCluster = { [url] in isRunning ? ClusterContext(urls: [url], token: "dev") : nil }
        return system
    }

    private func fake(_ environment: [String: String] = [:]) -> FakeSystem {
        let unset: [String: String?] = ["ROTA_URL": nil, "ROTA_TOKEN": nil]
        return FakeSystem(environment: unset.merging(environment.mapValues(\.self)) { $1 })
    }

    private func usesDevCluster(
        _ words: [String] = [],
        _ fake: FakeSystem,
        isRunning: Bool = true
    ) async -> Bool {
        fake.state.withLock { $0.output = "" }
        _ = await RotaProgram.run(
            ["context", "show"] + words,
            in: system(fake, isRunning: isRunning)
        )
        return fake.state.withLock(\.output).contains(url)
    }

    @Test func `is current while it runs, if the user has no other`() async {
        #expect(await usesDevCluster([], fake()))
        #expect(await !usesDevCluster([], fake(), isRunning: false))
    }

    @Test func `is overridden by ROTA_URL, unless it is selected by name`() async {
        let variables = ["ROTA_URL": "http://m1:8470", "ROTA_TOKEN": "secret"]
        #expect(await !usesDevCluster([], fake(variables)))
        #expect(await usesDevCluster(["--context", "rota-dev"], fake(variables)))
        #expect(
            await usesDevCluster([], fake(variables.merging(["ROTA_CONTEXT": "rota-dev"]) { $1 }))
        )
        // ROTA_TOKEN alone selects no other cluster.
        #expect(await usesDevCluster([], fake(["ROTA_TOKEN": "one of its own"])))
    }

    @Test func `has to be named if another exists, and is never saved`() async {
        let fake = fake()
        _ = await RotaProgram.run(
            ["context", "add", "prod", "--url", "https://m1:8470"],
            in: system(fake)
        )
        #expect(await !usesDevCluster([], fake))
        #expect(await usesDevCluster(["--context", "rota-dev"], fake))
        // `context use` would save it as the current context.
        #expect(
            await RotaProgram.run(["context", "use", "rota-dev"], in: system(fake)) == .conflict
        )
        #expect(await !usesDevCluster(["--context", "rota-dev"], fake, isRunning: false))
    }
}

@Suite struct `An alert in the terminal` {
    @Test(arguments: [("default", "FAILED pay"), ("shop", "shop: FAILED pay")])
    func `names a tenant other than the first`(tenant: String, line: String) {
        let data: Value = ["title": "FAILED pay", "text": "More.", "tenant": .string(tenant)]
        #expect(DevAlert.line(of: ["data": data]) == line)
    }

    @Test func `is its text if it has no title`() {
        #expect(DevAlert.line(of: ["data": ["text": "Hello"]]) == "Hello")
    }
}

import API
import Documents
import Manifests
import Testing
import Vocabulary

@testable import RotaCLI

@Suite struct `Manifests that are too large for one apply` {
    /// Five jobs of 850,000 bytes, which together exceed the 4 MiB that one apply accepts.
    ///
    /// Each runs after the next, so the order of their names is not a valid order to apply them in.
    private static let jobs: [Value] = (1...5).map { number in
        let input = Value.string(String(repeating: "x", count: 850_000))
        let spec: Value = ["shell": ["command": "cat", "input": input]]
        return [
            "name": .string("j\(number)"),
            "spec": number < 5 ? spec.with(["after": .string("j\(number + 1)")]) : spec,
        ]
    }

    private func cluster(files: [String: String] = [:]) -> FakeSystem {
        let routes = Canned.routes([
            "GET /v1/jobs": Canned.json(Wire.json(["items": .array(Self.jobs)])),
            "GET /v1/pools": Canned.json(#"{"items":[{"name":"p","spec":{"limit":1}}]}"#),
        ])
        return FakeSystem(files: files, answer: routes)
    }

    /// `diff` exits with 2 (`usage`) on errors, because its 1 means that something would change.
    @Test(arguments: [("apply", ExitCode.failed), ("diff", .usage), ("apply --check", .failed)])
    func `are refused before they are sent`(command: String, code: ExitCode) async {
        let fake = FakeSystem(files: ["/all.json": Wire.json(.array(Self.jobs))])
        #expect(await fake.rota(line: command + " -f /all.json") == code)
        #expect(fake.calls.isEmpty)
        // The total is a little over 4,250,000 bytes, so only its first digits are matched.
        for words in ["total 4250", "at most 4194304", "in batches"] {
            #expect(fake.transcript.contains(words))
        }
    }

    /// The timeout is 15 seconds, plus one for every 16 KiB of the request.
    @Test(arguments: [(0, 15), (1 << 19, 47)])
    func `get a timeout that depends on the size of each part`(bytes: Int, seconds: Int) async {
        let fake = cluster(files: ["/part.json": Wire.json(job("a", bytes: bytes))])
        _ = await fake.rota(line: "apply --yes -f /part.json")
        #expect(fake.calls.first { $0.method == "POST" }?.timeout == .seconds(seconds))
    }

    @Test func `are exported with a warning`() async {
        let fake = cluster()
        #expect(await fake.rota(line: "export job -o json") == .done)
        #expect(fake.errors.contains("at most 4194304") && fake.errors.contains("--split FOLDER"))
    }

    @Test func `are split so that no part refers to an object in a later one`() async throws {
        let fake = cluster()
        #expect(await fake.rota(line: "export job pool --split /out") == .done, "\(fake.errors)")
        let names = try (1...6).map { number in
            let text = try #require(fake.file("/out/part-\(number).yaml"))
            return try YAML.parse(Array(text.utf8)).map { $0.text("name") }
        }
        // Each job is larger than the 512 KiB of a part, so it gets a part of its own.
        #expect(names == [["p"], ["j5"], ["j4"], ["j3"], ["j2"], ["j1"]])
        #expect(fake.output.isEmpty)
    }

    private func job(_ name: String, bytes: Int = 0, after: String? = nil) -> Value {
        let input = Value.string(String(repeating: "x", count: bytes))
        let spec: Value = ["shell": ["command": "cat", "input": input], "after": .of(after)]
        return ["name": .string(name), "spec": spec]
    }

    @Test func `are split by the store's write size for many small ones`() {
        let parts = ApplySize.batches(of: (0..<5_000).map { job("j\($0)") })
        // A part holds 512 KiB, and each job counts as its manifest plus 256 bytes in the store.
        #expect(parts.count == 4 && parts.joined().count == 5_000)
    }

    @Test func `are split so that the parent jobs that each part rewrites count toward its size`() {
        let leaders = (1...6).map { job("a\($0)", bytes: 200_000) }
        let followers = (1...6).map { job("z\($0)", after: "a\($0)") }
        for part in ApplySize.batches(of: leaders + followers) {
            let written = part.flatMap {
                [$0.text("name")] + DeletionOrder.dependencies(by: SpecTree($0["spec"] ?? [:]))
            }
            // Only two parents of 200,000 bytes fit into the 512 KiB of a part.
            #expect(Set(written).count { $0.hasPrefix("a") } <= 2, "\(written)")
        }
    }

    @Test func `are split even if they are not jobs`() {
        let spec: Value = ["description": .string(String(repeating: "x", count: 300_000))]
        let calendars: [Value] = ["a", "b"].map { ["kind": "calendar", "name": $0, "spec": spec] }
        #expect(ApplySize.batches(of: calendars) == calendars.map { [$0] })
    }

    @Test func `can exceed the limit by their number alone`() {
        let most = (0..<Limits.manifestEntries).map { job("j\($0)") }
        #expect(ApplySize.refusal(of: most) == nil)
        #expect(
            ApplySize.refusal(of: most + [job("more")])?.what.contains("define 10001 objects")
                == true
        )
    }

    @Test func `are not split into a folder without a name`() async {
        let fake = cluster()
        #expect(await fake.rota("export", "pool", "--split", "") == .usage)
        #expect(fake.file("/part-1.yaml") == nil)
    }

    @Test func `are not split into a folder that has other files`() async {
        let fake = cluster(files: ["/out/part-9.yaml": "old"])
        #expect(await fake.rota(line: "export pool --split /out") == .failed)
        #expect(fake.errors.contains("is not empty") && fake.file("/out/part-1.yaml") == nil)
    }
}

@Suite struct `A job of a later release` {
    @Test func `follows a job although this release does not know the required outcome`() {
        let spec: Value = ["shell": "true", "after": ["a": "postponed", "b": "failed"]]
        #expect(DeletionOrder.dependencies(by: SpecTree(spec)) == ["a", "b"])
    }
}

import Documents
import RotaCLI
import Synchronization
import TestSupport
import Testing
import Vocabulary

@Suite struct ForeignImportTests {
    @Test func `a plan accounts for every field, asks no cluster, and fails for a refused job`()
        async throws
    {
        let fake = FakeSystem()
        let files = [
            "/units/a.timer": "\u{FEFF}[Timer]\r\nOnCalendar=daily\r\nWakeSystem=yes\r\n",
            "/units/a.service": "[Service]\nExecStart=/opt/a\n",
            "/units/b.timer": "[Timer]\nOnCalendar=weekly\n", "/empty.json": "[]", "/bad.json": "{",
        ]
        fake.state.withLock { $0.files = files.mapValues { (Array($0.utf8), 0o644) } }
        // `b.timer` is refused, because it has no service.
        #expect(await fake.rota(line: "job import systemd /units --plan") == .failed)
        #expect(
            await fake.rota(
                line:
                    "job import systemd /units/a.timer --plan --prefix web1/ "
                    + "--on-node web1 --tz Asia/Shanghai -o yaml"
            ) == .done
        )
        #expect(await fake.rota(line: "job import dkron /empty.json") == .failed)
        #expect(await fake.rota(line: "job import dkron /bad.json") == .failed)
        #expect(fake.state.withLock(\.calls).isEmpty)
        #expect(fake.errors.contains("; next: "))
        try expectGolden(fake.transcript, named: "foreign-import.txt")
    }

    /// Two CronJobs: first `tidy`, and then `sweep`, which is refused because it needs `DIR`.
    private let cronJobs = ["tidy": "/opt/tidy", "sweep": "rm $DIR"].sorted(by: >).map {
        """
        kind: CronJob
        metadata: {name: \($0)}
        spec:
          schedule: "@daily"
          jobTemplate: {spec: {template: {spec: {containers: [
            {image: shop, command: [sh, -c, "\($1)"], env: [{name: DIR, valueFrom: {a: b}}]}]}}}}

        """
    }

    @Test func `a plan says to its last line that a job without its image is paused`() async throws
    {
        let fake = FakeSystem(files: ["/a.yaml": cronJobs.joined(separator: "---\n")])
        #expect(await fake.rota(line: "job import kubernetes /a.yaml --plan") == .failed)
        #expect(fake.output.split(separator: "\n").last?.contains("1 paused for review") == true)
        await fake.rota(line: "job import kubernetes /a.yaml --plan -o yaml")
        await fake.rota(line: "job import kubernetes /a.yaml --plan --without-image")
        #expect(fake.calls.isEmpty)
        try expectGolden(fake.transcript, named: "import-without-image.txt")
    }

    /// Each row has the action and diff line that the master reports, and whether a pause is sent.
    @Test(arguments: [
        ("create", "", true), ("unchanged", "", false), ("update", "schedule: a → b", false),
        ("update", "shell.argv: a → b", true), ("update", "where: a → (default)", true),
        ("update", "secrets: a → (default)", true),
    ])
    func `another import pauses a job again only if it changes what runs, or where`(
        action: String,
        change: String,
        isPaused: Bool
    ) async throws {
        let result = #"{"kind":"job","name":"tidy","action":"\#(action)","diff":["\#(change)"]}"#
        let fake = FakeSystem(
            files: ["/a.yaml": cronJobs[0]],
            answer: Canned.routes([
                "GET /v1/jobs": Canned.json(#"{"items":[]}"#),
                "POST /v1/apply": Canned.json(#"{"results":[\#(result)]}"#),
            ])
        )
        #expect(await fake.rota(line: "job import kubernetes /a.yaml") == .done)
        let sent = try JSON.parse(try #require(fake.calls.last).body).items("items")
        #expect(sent.map { $0["pause"] != nil } == [isPaused])
        #expect(fake.output.contains("rota job resume") == isPaused)
    }
}

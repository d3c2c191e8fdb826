import RotaCLI
import Testing

@Suite struct `A master's warning about a job` {
    private let job = Canned.json(Canned.job("pay", status: #","warnings":["mind the quote"]"#))
    private let plan = Canned.json(
        #"{"results":[{"kind":"job","name":"pay","action":"create","#
            + #""warnings":["mind the quote"]}]}"#
    )

    private func system() -> FakeSystem {
        FakeSystem(
            files: ["pay.yaml": "{name: pay, spec: {shell: date}}"],
            answer: Canned.routes([
                "GET /v1/jobs/pay": job, "POST /v1/jobs": job, "PATCH /v1/jobs/pay": job,
                "POST /v1/apply": plan,
            ])
        )
    }

    @Test(arguments: [
        "job add pay --shell date", "job rollback pay 1",
        "job add pay --shell date -o json", "apply -f pay.yaml", "diff -f pay.yaml",
    ])
    func `is printed once by each edit`(line: String) async {
        let fake = system()
        await fake.rota(line: line)
        #expect(fake.errors == "! job/pay: mind the quote\n")
    }

    @Test func `is not repeated by an edit of another field`() async {
        let fake = system()
        await fake.rota(line: "job set pay owner=li")
        #expect(fake.errors == "")
    }

    @Test func `is not given for a master that has no history route`() async {
        let routes = [
            "GET /v1/jobs/pay": Canned.json(Canned.job("pay")),
            "GET /v1/jobs/pay/history": Canned.missing,
            // This failure would cause a warning, but a master without history is not asked.
            "GET /v1/attention": Canned.json("{}", status: 400),
        ]
        let fake = FakeSystem(answer: Canned.routes(routes))
        await fake.rota("job", "show", "pay")
        #expect(fake.errors.isEmpty && fake.output.contains("pay"))
    }

    // A 403 causes no warning, because an app's token may read its jobs but not their problems.
    @Test(arguments: [(400, true), (403, false)])
    func `says if the job's problems could not be read`(status: Int, isWarned: Bool) async {
        let routes = [
            "GET /v1/jobs/pay": Canned.json(Canned.job("pay")),
            "GET /v1/jobs/pay/history": Canned.json(#"{"items":[],"next":null}"#),
            "GET /v1/attention": Canned.json("{}", status: status),
        ]
        let fake = FakeSystem(answer: Canned.routes(routes))
        await fake.rota("job", "show", "pay")
        #expect(fake.errors.contains("The job's problems could not be read") == isWarned)
    }

    @Test func `appears on the job's page`() async {
        let fake = system()
        await fake.rota("job", "show", "pay")
        #expect(fake.output.contains("warning  mind the quote\n"))
    }
}

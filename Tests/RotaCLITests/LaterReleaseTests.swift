import RotaCLI
import Testing

/// In these responses, `later` stands for a field that this release does not know.
@Suite struct `In a later release's response` {
    @Test func `an unknown action is shown, and counts as a change`() async {
        let plan = #"{"results":[{"kind":"job","name":"a","action":"rename","diff":["to b"]}]}"#
        let fake = FakeSystem(
            files: ["/a.yaml": "name: a\nspec: {shell: date}\n"],
            answer: Canned.routes(["POST /v1/apply": Canned.json(plan)])
        )
        // `diff` exits with a failure if there is any change.
        #expect(await fake.rota(line: "diff -f /a.yaml") == .failed)
        #expect(fake.output == "  ? job/a  to b\n")
    }

    @Test(arguments: [#""weekdays":["mon","octidi"]"#, #""exclude":["12-25","easter"]"#])
    func `a day that cannot be read stops a calendar's test`(days: String) async {
        let calendar = Canned.json(#"{"name":"a","spec":{\#(days)}}"#)
        let fake = FakeSystem(answer: Canned.routes(["GET /v1/calendars/a": calendar]))
        #expect(await fake.rota(line: "calendar test a 2026-12-24") == .failed)
        #expect(fake.errors.contains("which this version of rota cannot read"))
    }

    @Test func `a job is explained by all rules of its calendar`() async {
        let spec = #"{"schedule":"@daily","calendar":{"only":"days","later":"x"}}"#
        let routes = Canned.routes([
            "GET /v1/jobs/a": Canned.json(#"{"name":"a","spec":\#(spec)}"#),
            "POST /v1/schedules:preview": Canned.json(#"{"items":[]}"#),
        ])
        let fake = FakeSystem(answer: routes)
        #expect(await fake.rota(line: "job explain a -o jsonl") == .done)
        let sent = String(decoding: fake.calls.last?.body ?? [], as: UTF8.self)
        for text in [sent, fake.output] { #expect(text.contains(#""later":"x""#)) }
    }

    @Test func `cancelled starts are printed with every field`() async {
        let answer = #"{"items":[],"later":1,"left":0}"#
        let fake = FakeSystem(answer: Canned.routes(["DELETE /v1/jobs/a/": Canned.json(answer)]))
        #expect(await fake.rota(line: "job cancel a -o jsonl") == .done)
        #expect(fake.output == answer + "\n")
    }

    @Test func `a job shows its schedules and its zone beside an unknown field`() async {
        let spec = #"{"schedule":["@daily","0 6 * * *"],"time_zone":"Asia/Tokyo","later":1}"#
        let jobs = Canned.json(Canned.list(#"{"name":"a","spec":\#(spec)}"#))
        let fake = FakeSystem(answer: Canned.routes(["GET /v1/jobs?": jobs]))
        await fake.rota(line: "job list -o wide")
        for text in ["@daily", "0 6 * * *", "Asia/Tokyo"] { #expect(fake.output.contains(text)) }
    }
}

@Suite struct `A response from another program` {
    @Test(
        arguments: ["status", "job list", "incident list", "job pause a"],
        ["null", #"{"ok":1}"#, "[1]"]
    )
    func `is not taken as success`(line: String, body: String) async {
        let fake = FakeSystem(answer: { _ in Canned.json(body) })
        #expect(await fake.rota(line: line) == .failed)
        #expect(fake.output.isEmpty && fake.errors.contains("Is http://m1 a rota-master?"))
    }

    @Test func `is not taken as healthy because it lists no problems`() async {
        let fake = FakeSystem(answer: { _ in Canned.json("{}") })
        #expect(await fake.rota(line: "status") == .failed && fake.output.isEmpty)
    }
}

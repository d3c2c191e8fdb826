import Platform
import RotaCLI
import Testing

@Suite struct `A secret that is typed` {
    private func fake(typing input: String) -> FakeSystem {
        let routes = ["POST /v1/apply": Canned.json(#"{"rev":"1.2"}"#)]
        return FakeSystem(
            terminals: [.input, .errors],
            input: input,
            answer: Canned.routes(routes)
        )
    }

    @Test func `is prompted for, and appears in no trace`() async {
        let fake = fake(typing: "hunter2\n")
        #expect(await fake.rota(line: "secret set db --verbose") == .done)
        #expect(fake.errors.contains("Value of db (not shown): \n"))
        #expect(!(fake.errors + fake.output).contains("hunter2"))
        #expect(fake.calls.last?.body.contains(#""value":"hunter2""#.utf8) == true)
    }

    /// A terminal cuts a line at 4,096 bytes, newline included; a second line is refused too.
    @Test(arguments: ["one\ntwo", String(repeating: "x", count: 4_095) + "\n"])
    func `is refused if the terminal may have truncated it`(input: String) async {
        let fake = fake(typing: input)
        #expect(await fake.rota(line: "secret set db") == .failed)
        #expect(fake.errors.contains("rota secret set db < FILE"))
        #expect(fake.calls.allSatisfy { $0.method == "GET" })
    }
}

@Test(arguments: ["channel add ops --type pagerduty --secret secret:a --yes", "apply -f - --yes"])
func `a master without secrets is sent no channel that names one`(line: String) async {
    let channel = "{kind: channel, name: ops, spec: {type: slack, url: 'secret:a'}}"
    let fake = FakeSystem(input: channel, answer: Canned.routes([:]))
    #expect(await fake.rota(line: line) == .failed)
    #expect(
        fake.errors.contains("does not support secrets")
            && fake.calls.allSatisfy { $0.method == "GET" }
    )
}

import RotaCLI
import Testing

@Suite struct `A command in a tenant that does not exist` {
    private let note = "note: there is no tenant shpo: did you mean shop?\n"

    private func system(status: Int = 200, near: String? = "shop") -> FakeSystem {
        FakeSystem(answer: { call in
            var headers = [(name: "rota-no-tenant", value: "shpo")]
            if let near { headers.append((name: "rota-near-tenant", value: near)) }
            if call.method != "GET" { headers = [(name: "rota-new-tenant", value: "shpo")] }
            return ClientResponse(
                status: status,
                headers: headers,
                body: Array(#"{"items":[]}"#.utf8)
            )
        })
    }

    @Test(arguments: [
        "status", "status -o json", "export", "job list", "run list", "next", "channel list",
    ])
    func `says so once, and keeps its exit code`(line: String) async {
        let fake = system()
        #expect(await fake.rota(line: line + " --tenant shpo") == .done)
        #expect(fake.errors.hasSuffix(note) && fake.errors.ranges(of: note).count == 1)
        #expect(!fake.output.contains("did you mean"))
    }

    @Test func `does not report that everything is healthy`() async {
        let fake = system(near: nil)
        await fake.rota(line: "status --tenant shpo")
        #expect(fake.output.hasSuffix(" · no such tenant\n"))
        #expect(fake.errors == "note: there is no tenant shpo; see rota tenant list\n")
    }

    @Test func `gives it as the reason why nothing is found`() async {
        let fake = system(status: 404)
        #expect(await fake.rota(line: "job show pay --tenant shpo") == .notFound)
        #expect(fake.errors.hasPrefix(note))
    }
}

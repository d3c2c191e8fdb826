import RotaCLI
import Testing

@Suite struct `A verbose command` {
    private let fake = FakeSystem(
        environment: ["ROTA_URL": "http://m1,http://m2", "ROTA_TOKEN": "secret-token"],
        answer: { call throws(APITransportError) in
            guard call.url.hasPrefix("http://m2") else { throw .unreachable("refused") }
            return Canned.json(Canned.job("etl"), revision: "1.18")
        }
    )

    @Test func `shows each request and its result, and no token or body`() async {
        #expect(await fake.rota(line: "job pause etl --reason hidden -v") == .done)
        #expect(
            fake.errors == """
                > POST http://m1/v1/jobs/etl:pause
                < no response: refused (0 ms)
                > POST http://m2/v1/jobs/etl:pause
                < HTTP 200, revision 1.18 (0 ms)

                """
        )
    }

    @Test func `shows no password of an address, also if nobody answers there`() async {
        let fake = FakeSystem(
            // The password is `hid@den`, and neither half of it may be shown.
            environment: ["ROTA_URL": "https://li:hid@den@m1", "ROTA_TOKEN": "secret-token"],
            answer: { _ throws(APITransportError) in throw .unreachable("refused") }
        )
        #expect(await fake.rota(line: "job pause etl -v") != .done)
        #expect(fake.errors.hasPrefix("> POST https://m1/v1/jobs/etl:pause\n"))
        #expect(!fake.errors.contains("hid@") && !fake.errors.contains("den@"))
    }

    @Test(arguments: [
        "context list", "context list -o json", "context show", "context show -o yaml",
        "context add us --url htp://li:hidden@m1",
    ])
    func `shows no password of a context's address`(line: String) async {
        let plain = FakeSystem(environment: ["ROTA_URL": "https://li:hidden@m1"])
        await plain.rota(line: "context add eu --url https://li:hidden@m1")
        await plain.rota(line: line)
        #expect((plain.output + plain.errors).contains("://m1"))
        #expect(!(plain.output + plain.errors).contains("hidden"))
    }

    @Test func `prints the same data as any other`() async {
        await fake.rota(line: "job show etl -o json")
        let plain = fake.output
        #expect(fake.errors.isEmpty)
        await fake.rota(line: "job show etl -o json --verbose")
        // The output accumulates over both commands.
        #expect(fake.output == plain + plain)
    }
}

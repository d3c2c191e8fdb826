// What a program that runs `rota` gets of a refusal.

import Documents
import RotaCLI
import Testing
import Vocabulary

@Suite struct `A master's refusal` {
    private static let refusal = #"""
        {"title":"Not found","detail":"There is no job pay.","code":"no-such-object",
         "values":{"kind":"job","name":"pay"},"later":1}
        """#

    private func errors(of line: String) async -> String {
        let fake = FakeSystem(
            answer: Canned.routes(["GET /v1/jobs/pay": Canned.json(Self.refusal, status: 404)])
        )
        #expect(await fake.rota(line: line) == .notFound)
        #expect(fake.output.isEmpty)
        return fake.errors
    }

    @Test(arguments: ["-o json", "-o jsonl"])
    func `is passed on whole in machine-readable output`(option: String) async throws {
        let errors = await errors(of: "job show pay \(option)")
        #expect(try JSON.parse(Array(errors.utf8)) == JSON.parse(Array(Self.refusal.utf8)))
    }

    @Test(arguments: ["", " -o name"])
    func `is printed as text otherwise`(option: String) async {
        #expect(
            await errors(of: "job show pay" + option) == "✕ Not found\n  There is no job pay.\n"
        )
    }

    @Test func `names the manifest of each error`() async throws {
        let faults =
            ##"[{"pointer":"#/items/1/spec","detail":"x"},{"pointer":"#/items/0","detail":"y"},"##
            + ##"{"pointer":"#/items","detail":"z"}]"##
        let answer = Canned.json(
            #"{"detail":"Nothing was applied.","errors":\#(faults)}"#,
            status: 422
        )
        let fake = FakeSystem(
            input: "[{name: a, spec: {}}, {name: b, spec: {}}]",
            answer: { _ in answer }
        )
        #expect(await fake.rota(line: "apply -f - -o json") == .failed)
        let told = try JSON.parse(Array(fake.errors.utf8)).items("errors")
        // The errors point at the second manifest, at the first, and at the list as a whole.
        #expect(told.map { $0["object"] } == ["job/b", "job/a", nil])
    }
}

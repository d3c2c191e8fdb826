import Documents
import LockLease
import Manifests
import Membership
import RotaCLI
import Synchronization
import Testing
import Vocabulary

@testable import Master

@Suite struct `The rota secret command` {
    private func rota(_ line: String, given input: [UInt8], _ cli: TestCLI) async -> TestCLI.Outcome
    {
        cli.state.withLock { $0.input = input }
        return await cli.rota(line)
    }

    private func value(_ cli: TestCLI) async -> String? {
        let key = ObjectKey(tenant: "default", kind: .secret, name: "db")
        let vault = cli.cluster.master.context.keys.keys.ring.vault
        let record = try? await cli.cluster.store.object(key)
        return record.flatMap { EncryptedValues(of: $0).decrypted(by: vault)?["value"]?.string }
    }

    @Test func `stores what it reads as a secret's file would be read`() async throws {
        try await TestCLI.with { cli in
            let longest = String(repeating: "\u{1}", count: SecretSpec.valueBytes)
            // A byte order mark and one final line break are removed; all else is kept as it is.
            for (input, stored) in [
                ("a\n", "a"), ("\u{FEFF}b\r\n", "b"), (" c\n\nd\n\n", " c\n\nd\n"), ("007", "007"),
                ("sealed:hidden", "sealed:hidden"), ("密码", "密码"), (longest + "\n", longest),
            ] {
                #expect(await rota("secret set db", given: Array(input.utf8), cli).code == .done)
                #expect(await value(cli) == stored)
            }
            // Nothing, a lone newline, UTF-16, a NUL byte, and one byte too many.
            for input: [UInt8] in [
                [], [10], [0xFF, 0xFE, 97, 0], [97, 0], Array((longest + "x").utf8),
            ] {
                let outcome = await rota("secret set db", given: input, cli)
                #expect(outcome.code == .failed && outcome.errors.contains("nothing was stored"))
                #expect(await value(cli) == longest)
            }
        }
    }

    @Test func `changes value and description, each without the other`() async throws {
        try await TestCLI.with { cli in
            #expect(
                await rota("secret add db description=Shop", given: Array("a".utf8), cli).code
                    == .done
            )
            #expect(await rota("secret add db", given: Array("b".utf8), cli).code == .conflict)
            // With a description on the command line, the input is not stored as the value.
            let described = await rota(
                "secret set db description=Bank -q",
                given: Array("b".utf8),
                cli
            )
            #expect(described.code == .done && described.errors.contains("value was not changed"))
            #expect(await value(cli) == "a")
            let set = await rota("secret set db -o json", given: Array("c".utf8), cli).document
            #expect(set["spec"] == ["description": "Bank"])
            #expect(set["status"]?["value_set"] != nil)
            #expect(await value(cli) == "c")
        }
    }

    @Test(arguments: [
        "set db hunter2", "set db value=hunter2", "set db=hunter2", "add db hunter2=",
        "set db value=hunter2 description=x",
    ])
    func `takes no value from the command line, and does not repeat it`(line: String) async throws {
        try await TestCLI.with { cli in
            let outcome = await rota("secret \(line)", given: Array("a".utf8), cli)
            #expect(outcome.code == .usage && !outcome.errors.contains("hunter2"))
            #expect(await value(cli) == nil)
        }
    }

    @Test(arguments: ["!hunter2", "*hunter2", "&hunter2 x", "@hunter2", "%hunter2"])
    func `does not echo a secret value in a YAML syntax error`(value: String) async throws {
        try await TestCLI.with { cli in
            // Each value is a syntax error, which may be quoted only in `description`.
            for field in ["value", "secret", "description"] {
                let text = Array("name: a\nspec:\n  \(field): \(value)\n".utf8)
                let errors = await rota("apply --check -f -", given: text, cli)
                let said = errors.output + errors.errors
                #expect(
                    said.contains("line 3") && said.contains("hunter2") == (field == "description")
                )
            }
        }
    }

    @Test(arguments: [
        #"{"spec": {"value" : hunter2}"#, "spec:\n  value:\n\n    # new\n    !hunter2\n",
        "name: a\nspec: {description: @ops, value: hunter2}\n", "spec:\n  'value': @hunter2\n",
    ])
    func `does not echo a secret value in unusually formatted YAML`(text: String) async throws {
        try await TestCLI.with { cli in
            let outcome = await rota("apply --check -f -", given: Array(text.utf8), cli)
            let said = outcome.output + outcome.errors
            #expect(said.contains("may be a secret") && !said.contains("hunter2"), "\(said)")
        }
    }

    @Test func `lists which have no value`() async throws {
        try await TestCLI.with { cli in
            let manifests =
                "[{kind: secret, name: a, spec: {}}, {kind: secret, name: b, spec: {value: x}}]"
            #expect(await rota("apply -f -", given: Array(manifests.utf8), cli).code == .done)
            let missing = await cli.done("secret list --filter value:missing -o name")
            #expect(missing.output == "secret/a\n")
            #expect(missing.errors.contains("rota secret set a"))
            let troubles = await cli.done("status -o json").document.items("attention")
            #expect(troubles.map { $0["hint"] } == ["rota secret show a"])
        }
    }

    @Test func `leaves no digest in the store by which a value could be guessed`() async throws {
        try await TestCLI.with { cli in
            let body: Value = ["items": [["kind": "secret", "name": "db", "spec": ["value": "a"]]]]
            // The third request repeats the second, and so adds no record.
            for key in ["k1", "k2", "k2"] {
                let answer = try await cli.cluster.ask(
                    "POST",
                    "/v1/apply",
                    body,
                    headers: ["Idempotency-Key": key]
                )
                #expect(answer.status == 200)
            }
            let kept = try await cli.cluster.store.ledger(
                in: LedgerRange(under: "local/request/"),
                limit: 9
            )
            // The same body leaves a different record under each of the two keys.
            #expect(Set(kept.map(\.value)).count == 2)
        }
    }
}

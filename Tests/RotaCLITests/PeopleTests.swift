import Platform
import RotaCLI
import Testing

@Suite struct `A command that would create a tenant` {
    /// A master that creates the misspelt tenant `shpo`, unless the request tells it to refuse.
    private func system(terminals: Set<Terminal.Stream>, typing input: String = "") -> FakeSystem {
        FakeSystem(
            terminals: terminals,
            input: input,
            answer: { call in
                guard call.headers.contains(where: { $0 == ("Rota-New-Tenant", "refuse") }) else {
                    let body = Array(#"{"name": "ada", "link": "http://m1/welcome"}"#.utf8)
                    return ClientResponse(
                        status: 201,
                        headers: [("rota-new-tenant", "shpo")],
                        body: body
                    )
                }
                return Canned.json(#"{"title": "In conflict", "new_tenant": "shpo"}"#, status: 409)
            }
        )
    }

    /// The first request is refused; a second one is sent only if the user agrees.
    @Test(arguments: [("y\n", ExitCode.done, 2), ("\n", .refused, 1)])
    func `asks first on a terminal`(input: String, code: ExitCode, calls: Int) async {
        let fake = system(terminals: [.input, .errors], typing: input)
        #expect(await fake.rota(line: "user add ada --tenant shpo") == code)
        #expect(fake.errors.hasPrefix("There is no tenant shpo. Create it? [y/N] "))
        #expect(fake.errors.contains("Created the new tenant shpo.") == (code == .done))
        #expect(fake.calls.count == calls)
    }

    @Test(arguments: ["tenant set shpo", "user add ada --tenant shpo"])
    func `says what tenants share, and how to separate them`(line: String) async {
        let fake = system(terminals: [])
        #expect(await fake.rota(line: line) == .done)
        #expect(fake.errors.contains("rota-node tenant add shpo\n"))
        #expect(fake.errors.contains("rota tenant set shpo running=NUMBER\n"))
    }

    @Test func `only says so in a script, or where that is its purpose`() async {
        // Neither asks: the first has no terminal for input, and `tenant` commands may create one.
        let cases: [(String, Set<Terminal.Stream>)] = [
            ("user add ada --tenant shpo", [.errors]), ("tenant set shpo", [.input, .errors]),
        ]
        for (line, terminals) in cases {
            let fake = system(terminals: terminals)
            #expect(await fake.rota(line: line) == .done)
            #expect(
                fake.errors.hasPrefix("Created the new tenant shpo.\n") && fake.calls.count == 1
            )
        }
    }
}

@Suite struct `A command about a user` {
    @Test(arguments: [("", "still work"), (" --revoke-tokens", "are revoked")])
    func `lists the tokens that the user has created`(option: String, fate: String) async {
        let fake = FakeSystem(answer: { _ in
            Canned.json(
                #"{"tokens": [{"id": "5f0c", "name": "ci", "tenant": "*", "role": "admin"}]}"#
            )
        })
        #expect(await fake.rota(line: "user rm ada --yes" + option) == .done)
        #expect(fake.errors.hasPrefix("These tokens created by ada \(fate)"))
        #expect(fake.errors.hasSuffix("\n  5f0c  ci, admin of the cluster\n"))
        #expect(fake.calls.map { $0.url.contains("revoke_tokens=1") } == [!option.isEmpty])
    }

    @Test func `names the rights that the user loses beyond the tenant`() async {
        let fake = FakeSystem(
            terminals: [.input, .errors],
            input: "y\n",
            answer: { _ in
                Canned.json(#"{"roles": {"bank": "reader", "shop": "editor"}}"#, revision: "1.1")
            }
        )
        #expect(await fake.rota(line: "user rm cy --tenant bank") == .done)
        #expect(fake.errors.contains("Delete user/cy with the user's access as editor in shop?"))
        #expect(fake.errors.contains("cy is no longer editor in shop either."))
    }

    @Test func `reports no success if nothing has changed`() async {
        let fake = FakeSystem(answer: { _ in
            Canned.json(#"{"roles": {"shop": "reader"}, "unchanged": true}"#)
        })
        #expect(await fake.rota(line: "user set dee --role none --tenant shpo") == .done)
        #expect(fake.output.isEmpty)
        #expect(fake.errors == "user/dee is unchanged, and still reader in shop\n")
    }

    @Test func `says what wider rights have ended, and prints the new link`() async {
        let fake = FakeSystem(answer: { _ in
            Canned.json(#"{"ended": ["password", "sessions"], "link": "http://m1/welcome"}"#)
        })
        #expect(await fake.rota(line: "user set ada --cluster-role admin") == .done)
        #expect(fake.errors.contains("this change of roles: password, sessions."))
        #expect(fake.output.hasSuffix("\nhttp://m1/welcome\n"))
    }
}

@Suite struct `A command about a token` {
    @Test func `takes the name that a list prints`() async {
        let fake = FakeSystem(answer: { _ in Canned.json("{}") })
        #expect(await fake.rota(line: "token rm token/5f0c --yes") == .done)
        #expect(fake.calls.map { $0.url.contains("/v1/tokens/5f0c") } == [true])
    }
}

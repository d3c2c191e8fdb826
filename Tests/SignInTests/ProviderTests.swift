import CommandTable
import Documents
import HostSetup
import Manifests
import Sealing
import Testing
import Vocabulary

@testable import SignIn

/// `make test-sso` goes the whole way with a real provider.
@Suite struct `A provider's word` {
    private let flow = OpenIDFlow(callback: "https://rota.example/sso/callback")

    private func provider(issuer: String = "https://id.example") throws -> OpenIDProvider? {
        let table = CommandTable(
            program: "m",
            version: "",
            summary: "",
            groups: [],
            commands: [Command("serve", "", options: MemberProgram.master.options, examples: [])]
        )
        let roles = ["cn=ops=editor@shop", "all=reader@shop", "it=admin@*"].flatMap {
            ["--oidc-role", $0]
        }
        guard case .run(let given) = try table.parse(["serve", "--oidc-issuer", issuer] + roles)
        else { return nil }
        return try OpenIDProvider(given)
    }

    @Test(
        arguments: [
            ["iss": "https://other.example"], ["aud": ["other"]], ["azp": "other"], ["exp": 0],
            ["nonce": "old"], ["sub": ""],
        ] as [[String: Value]]
    )
    func `counts only if it is for this sign-in`(wrong: [String: Value]) throws {
        let right: Value = [
            "iss": "https://id.example", "aud": "rota", "exp": 1, "nonce": .string(flow.nonce),
            "sub": "7",
        ]
        func read(_ claims: Value) throws -> Value? {
            try provider()?.claims(
                of: "e30.\(Base64.urlText(JSON.bytes(claims))).x",
                flow,
                at: .epoch
            )
        }
        #expect(try read(right) == right)
        #expect(throws: Problem.self) { try read(right.with(wrong)) }
    }

    @Test func `gives the highest role of the groups`() throws {
        let user = try provider()?.user(of: [
            "sub": "7", "email": "Ada@example.org", "groups": ["cn=ops", "all"],
        ])
        #expect(
            user?.name == "ada@example.org" && user?.roles == ["shop": .editor]
                && user?.clusterRole == nil
        )
    }

    @Test(arguments: [
        "http://id.example", "http://127.0.0.1.example", "http://localhost:1@id.example",
    ])
    func `is not asked for in the clear`(issuer: String) {
        #expect(throws: (any Error).self) { try provider(issuer: issuer) }
    }

    @Test func `is bound by the challenge of RFC 7636, appendix B`() {
        #expect(
            OpenIDFlow.hash("dBjftJeZ4CVP-mB92K27uhbUJU1p1r_wW1gFWFOEjXk")
                == "E9Melhoa2OwvFrEMTJguCHaoeK1t8URWbuGJSstw-cM"
        )
    }
}

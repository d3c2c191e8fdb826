import CommandTable
import Documents
import HostSetup
import Operations
import Sealing
import Testing
import Vocabulary

@testable import SignIn

/// `make test-system` tests a complete sign-in with a real provider.
@Suite struct `An identity provider's response` {
    private let flow = OpenIDFlow(callback: "https://rota.example/sso/callback")

    private func provider(issuer: String = "https://id.example") throws -> OpenIDProvider? {
        let table = CommandTable(
            program: "m",
            version: "",
            summary: "",
            groups: [],
            commands: [Command("serve", "", options: MemberProgram.master.options, examples: [])]
        )
        // Each is GROUP=ROLE@TENANT; the first group is called `cn=ops`.
        let roles = ["cn=ops=editor@shop", "all=reader@shop", "it=admin@*"].flatMap {
            ["--oidc-role", $0]
        }
        guard case .run(let given) = try table.parse(["serve", "--oidc-issuer", issuer] + roles)
        else { return nil }
        return try OpenIDProvider(given)
    }

    /// Claims that are valid at time 0, when `read` checks them; `exp` is in seconds.
    private var validClaims: Value {
        [
            "iss": "https://id.example", "aud": "rota", "exp": 1, "nonce": .string(flow.nonce),
            "sub": "7",
        ]
    }

    private func read(_ claims: Value) throws -> Value? {
        // The token is HEADER.CLAIMS.SIGNATURE. `e30` encodes `{}`, and the signature is not
        // checked.
        try provider()?.payload(of: "e30.\(Base64.urlText(JSON.bytes(claims))).x", flow, at: .epoch)
    }

    @Test(
        arguments: [
            // Each case makes one check fail. A second audience (`aud`) is allowed only if the
            // authorized party (`azp`) is `rota`; `exp` must be a number after time 0.
            ["iss": "https://other.example"], ["aud": ["other"]], ["azp": "other"], ["exp": 0],
            ["nonce": "old"], ["sub": ""], ["aud": ["rota", "other"]], ["exp": .number(-0.5)],
            ["exp": "1"], ["aud": ["rota", "other"], "azp": "other"],
        ] as [[String: Value]]
    )
    func `is accepted only if it is valid for this sign-in`(wrong: [String: Value]) throws {
        #expect(try read(validClaims) == validClaims)
        #expect(throws: Problem.self) { try read(validClaims.with(wrong)) }
    }

    @Test(
        arguments: [
            ["exp": .number(0.5)], ["aud": ["rota"]], ["aud": ["rota", "other"], "azp": "rota"],
        ] as [[String: Value]]
    )
    func `is accepted in each form that the standards allow`(form: [String: Value]) throws {
        #expect(try read(validClaims.with(form)) == validClaims.with(form))
    }

    @Test func `gives the highest role of the groups`() throws {
        let claims = Claims(["sub": "7", "groups": ["cn=ops", "all"]], groupsClaim: "groups")
        let user = try #require(try provider()?.user(of: claims))
        #expect(user.roles == ["shop": .editor] && user.clusterRole == nil)
    }

    @Test(arguments: [
        "http://id.example", "http://127.0.0.1.example", "http://localhost:1@id.example",
    ])
    func `is never requested from a remote issuer over plain HTTP`(issuer: String) {
        #expect(throws: (any Error).self) { try provider(issuer: issuer) }
    }

    @Test func `is bound by the challenge of RFC 7636, appendix B`() {
        #expect(
            OpenIDFlow.hash("dBjftJeZ4CVP-mB92K27uhbUJU1p1r_wW1gFWFOEjXk")
                == "E9Melhoa2OwvFrEMTJguCHaoeK1t8URWbuGJSstw-cM"
        )
    }
}

import Testing
import Vocabulary

@testable import SignIn

@Suite struct `The claims of a provider` {
    private func claims(_ members: [String: Value], groups path: String = "groups") -> Claims {
        Claims(Value.object(members).with(["sub": "7"]), groupsClaim: path)
    }

    @Test(
        arguments: [
            // Entra ID's `xms_edov` counts only if there is no `email_verified`.
            (["email_verified": true], true), (["email_verified": "true"], true),
            (["xms_edov": true], true), (["email_verified": false], false),
            (["email_verified": "false"], false), (["email_verified": .null], false), ([:], false),
            (["email_verified": false, "xms_edov": true], false),
        ] as [([String: Value], Bool)]
    )
    func `have an address only if it is verified`(flags: [String: Value], counts: Bool) {
        // `email` also serves as the groups claim. Without a name, the subject 7 is the name.
        let said = claims(flags.merging(["email": "Ada@example.org"]) { $1 }, groups: "email")
        #expect(said.userName == (counts ? "ada@example.org" : "7"))
        #expect(said.verifiedAddress == (counts ? "Ada@example.org" : nil))
        #expect((said.groups ?? []) == (counts ? ["Ada@example.org"] : []))
    }

    @Test func `do not bring an unverified address in by another claim`() {
        let address: [String: Value] = [
            "email": "Ada@example.org", "preferred_username": "ada@example.org",
        ]
        let unverified = address.merging(["email_verified": false]) { $1 }
        let said = claims(unverified, groups: "preferred_username")
        #expect(said.userName == "7" && said.groups == [])
        // Entra ID's names look like addresses, and it says nothing of them.
        #expect(claims(address).userName == "ada@example.org")
    }

    @Test func `make no name of letters that only look like another's`() {
        // The Kelvin sign looks like K. Without a usable name, the subject 7 is the name.
        #expect(claims(["preferred_username": "\u{212A}im"]).userName == "7")
        #expect(claims(["preferred_username": "Kim"]).userName == "kim")
    }

    @Test func `take an address and its verification from one document`() {
        var said = claims(["email": "boss@example.org"])
        // This is about another subject, and the next has no address of its own.
        said.add(userInfo: ["sub": "8", "email": "boss@example.org", "email_verified": true])
        #expect(said.verifiedAddress == nil)
        said.add(userInfo: ["sub": "7", "email_verified": true])
        #expect(said.verifiedAddress == nil)
        said.add(userInfo: ["sub": "7", "email": "ada@example.org", "email_verified": true])
        #expect(said.verifiedAddress == "ada@example.org")
    }

    @Test(
        arguments: [
            // A name may itself contain dots. In the last row it is preferred to the path.
            ("groups", ["groups": "ops"]),
            ("realm_access.roles", ["realm_access": ["roles": ["ops"]]]),
            ("https://example.org/groups", ["https://example.org/groups": ["ops"]]),
            ("access.rota.web.roles", ["access": ["rota": [:], "rota.web": ["roles": ["ops"]]]]),
            ("a.b", ["a.b": ["ops"], "a": ["b": ["other"]]]),
        ] as [(String, [String: Value])]
    )
    func `have their groups under a name or a path`(path: String, members: [String: Value]) {
        #expect(claims(members, groups: path).groups == ["ops"])
        #expect(claims(members, groups: path + ".more").groups == nil)
    }

    @Test func `distinguish omitted groups from having no groups`() {
        // Beyond 200 groups, Entra ID sends a reference or a flag instead of the groups.
        #expect(claims(["_claim_names": ["groups": "src1"]]).hasTooManyGroups)
        #expect(claims(["hasgroups": true]).hasTooManyGroups)
        #expect(!claims([:]).hasTooManyGroups)
        #expect(!claims(["_claim_names": ["groups": "src1"]], groups: "roles").hasTooManyGroups)
    }

    @Test func `are summarized in sanitized lines that fit in the audit log`() {
        let groups = (0..<300).map { "\($0)" + String(repeating: "x", count: 1_000) }
        let details = claims(["groups": .of(groups), "odd\u{1B}[2J": 1]).details
        #expect(details.count < 50 && details.allSatisfy { $0.count <= 500 && $0 == $0.sanitized })
        // Only 200 of the 300 groups are listed.
        #expect(details.last == "groups: and 100 more")
    }
}

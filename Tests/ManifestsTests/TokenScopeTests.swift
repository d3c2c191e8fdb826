// Tokens as the list has them, whichever release wrote them.

import Manifests
import Testing
import Vocabulary

@Suite struct `A stored token` {
    private func read(_ body: String) throws -> TokenScope? {
        TokenScope(
            ObjectRecord(
                key: TokenScope.key(of: "d"),
                uid: UID("d"),
                version: Version(1),
                revision: try #require(Revision("1.1")),
                isDeleted: false,
                body: Array(body.utf8),
                digest: .zero,
                createdAt: .epoch,
                updatedAt: .epoch,
                author: "li"
            )
        )
    }

    @Test func `stores its role under limited if it has an app or an expiry`() throws {
        var scope = TokenScope(name: "ci", tenant: "shop", role: .editor)
        let plain = #"{"name":"ci","role":"editor","tenant":"shop"}"#
        #expect(scope.body == Array(plain.utf8))
        // Without `made_by`, the creator is the record's author.
        scope.creator = "li"
        #expect(try read(plain) == scope)
        scope.creator = "ada"
        scope.app = "a"
        let ofApp = #"""
            {"limited":{"app":"a","expires":null,"role":"editor"},"made_by":"ada","name":"ci",\#
            "tenant":"shop"}
            """#
        #expect(scope.body == Array(ofApp.utf8))
        #expect(try read(ofApp) == scope)
        scope.app = nil
        scope.expires = .epoch
        let brief = #"""
            {"limited":{"app":null,"expires":"1970-01-01T00:00:00Z","role":"editor"},\#
            "made_by":"ada","name":"ci","tenant":"shop"}
            """#
        #expect(scope.body == Array(brief.utf8))
        #expect(try read(brief) == scope)
    }

    @Test func `is invalid without a name, a tenant and a known role`() throws {
        let bodies = [
            "", #"{"role":"editor","tenant":"shop"}"#, #"{"name":"ci","role":"editor"}"#,
            #"{"name":"ci","role":"king","tenant":"shop"}"#,
            // If `limited` is present, the role is read only from there.
            #"{"limited":null,"name":"ci","role":"editor","tenant":"shop"}"#,
        ]
        for body in bodies { #expect(try read(body) == nil) }
    }
}

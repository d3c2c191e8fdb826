// Tokens: made, listed, taken back.

internal import JobList
internal import LockLease
package import Manifests
package import Sealing
package import Vocabulary

extension Operations {
    /// Makes a token; only its digest is kept.
    ///
    /// - Throws: That its tenant is not the caller's, or has as many tokens as it may.
    package func createToken(
        _ scope: TokenScope,
        as caller: Caller
    ) async throws(Problem) -> (token: AccessToken, record: ObjectRecord) {
        try caller.demand(scope.tenant == caller.tenant ? .manageTokens : .governAccess)
        let token = AccessToken.generate()
        return (token, try await editor.change(scope.edit(for: token.digest), as: caller, .once))
    }

    /// The tokens that the caller may manage, oldest first.
    package func tokens(as caller: Caller) async throws(Problem) -> [ObjectRecord] {
        try caller.demand(.manageTokens)
        try await editor.catchUp()
        var found: [ObjectRecord] = []
        try await editor.replica.forEach(.token, in: "system") { record in
            if caller.may(.governAccess) || TokenScope(record)?.tenant == caller.tenant {
                found.append(record)
            }
        }
        return found.sorted { ($0.createdAt, $0.key) < ($1.createdAt, $1.key) }
    }

    /// Takes a token back, with its sessions; members refuse it once gossip has reached them.
    package func removeToken(_ id: String, as caller: Caller) async throws(Problem) -> ObjectRecord
    {
        guard
            let record = try await tokens(as: caller).first(where: {
                TokenScope.id(of: $0.key.name) == id
            })
        else {
            throw Problem(.notFound, "There is no token \(id.plain).", hint: "rota token list")
        }
        return try await editor.change(
            Editor.delete(record, expecting: .version(record.version)),
            as: caller,
            .once
        )
    }
}

internal import Gossip
package import Manifests
package import Sealing
package import Vocabulary

/// Creates, lists and revokes the tokens of services, which outlive their creators.
package struct TokenService: OperationService {
    package let editor: Editor

    /// Creates a token and stores only its digest.
    ///
    /// It cannot outlive the caller's own token, and inherits that token's expiry by default.
    ///
    /// - Throws: If its tenant is not the caller's or has reached its token limit, or if it would
    ///   expire after the caller's token.
    package func create(
        _ scope: TokenScope,
        as caller: Caller
    ) async throws -> (token: AccessToken, record: ObjectRecord) {
        try caller.require(scope.tenant == caller.tenant ? .manageTokens : .governAccess)
        if let limit = caller.expires, let end = scope.expires, end > limit {
            throw Problems.people.tokenOutlastsYours(limit)
        }
        if scope.role == .backup, case let old = editor.fleet.lacking(.backupTokens), !old.isEmpty {
            throw Problems.edits.releaseLacksFeature(scope.name, "the role backup", old, "read")
        }
        var scope = scope
        scope.expires = scope.expires ?? caller.expires
        scope.creator = caller.creator
        let token = AccessToken.generate()
        return (token, try await editor.change(scope.edit(for: token.digest), as: caller, .once))
    }

    /// The tokens that the caller may manage, oldest first, optionally filtered by `tenant`.
    package func list(of tenant: String? = nil, as caller: Caller) async throws -> [ObjectRecord] {
        try caller.require(.manageTokens)
        try await editor.catchUp()
        var found: [ObjectRecord] = []
        try await editor.replica.forEach(.token, in: "system") { record in
            let owner = TokenScope(record)?.tenant
            let isVisible = caller.may(.governAccess) || owner == caller.tenant
            if isVisible, tenant == nil || owner == tenant { found.append(record) }
        }
        return found.sorted { ($0.createdAt, $0.key) < ($1.createdAt, $1.key) }
    }

    /// The unexpired tokens in ``list(of:as:)`` that the user `name` created and that `isSelected`.
    ///
    /// If `policy` says so, they are revoked in one commit.
    func tokens(
        createdBy name: String,
        _ policy: UserTokens,
        as caller: Caller,
        where isSelected: (TokenScope) -> Bool = { _ in true }
    ) async throws -> [ObjectRecord] {
        let tokens = try await list(as: caller).filter { record in
            guard let scope = TokenScope(record), isSelected(scope) else { return false }
            guard scope.creator == name else { return false }
            return scope.expires.map { $0 > clock.now } ?? true
        }
        if policy == .revoked, !tokens.isEmpty {
            _ = try await editor.change(tokens.map { Editor.delete($0) }, as: caller, .once)
        }
        return tokens
    }

    /// Revokes a token and its sessions; members reject it once gossip has reached them.
    ///
    /// - Throws: If `id` is not among ``list(of:as:)``.
    package func remove(
        _ id: String,
        of tenant: String? = nil,
        as caller: Caller
    ) async throws -> ObjectRecord {
        let known = try await list(of: tenant, as: caller)
        guard let record = known.first(where: { TokenScope.id(of: $0.key.name) == id }) else {
            if let named = known.first(where: { TokenScope($0)?.name == id }) {
                let realID = TokenScope.id(of: named.key.name)
                throw Problems.people.tokenNamedByName(id.sanitized, realID)
            }
            throw Problem.noSuch("token", id.sanitized)
        }
        return try await editor.change(Editor.delete(record), as: caller, .once)
    }
}

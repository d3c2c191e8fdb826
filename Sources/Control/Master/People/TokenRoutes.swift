// Routes with which admins manage tokens.

internal import API
internal import Fields
internal import Sealing
internal import HTTPService
internal import LockLease
internal import Manifests
internal import MemberAPI
internal import Operations
internal import Vocabulary

/// The routes under `/v1/tokens`.
struct TokenRoutes: Sendable {
    let master: MasterContext

    var routes: [Route] {
        [
            Route(Endpoints.tokens, .to(.manageTokens), list),
            Route(Endpoints.createToken, .to(.manageTokens), replying: create),
            Route(Endpoints.removeToken, .to(.manageTokens), replying: remove),
        ]
    }

    private func list(
        _ request: APIRequest<Nothing, PageQuery, Nothing>
    ) async throws(Problem) -> TokenListing {
        let call = request.call
        let all = try await master.operations.tokens.list(
            of: call.namedTenant,
            as: master.caller(call)
        )
        let tokens = request.query.slice(of: all) {
            $0.createdAt.unixMilliseconds.ledgerKey + TokenScope.id(of: $0.key.name)
        }
        let keys = tokens.items.map { TokenScope.useKey(of: $0.key.name) }
        let uses = try await Ledger(master.store).values(keys)
        return tokens.listing(
            of: zip(tokens.items, keys).map { record, key in
                var view = TokenView(record)
                view.lastUse = uses[key].map(TokenView.Use.init(lenient:))
                return view
            }
        )
    }

    private func create(
        _ request: APIRequest<Nothing, Nothing, TokenRequest>
    ) async throws(Problem) -> Reply<TokenView> {
        let (token, record) = try await master.operations.tokens.create(
            request.body.scope(in: request.call.tenant, at: master.clock.now),
            as: master.caller(request.call)
        )
        var view = TokenView(record)
        view.text = token.text
        return .json(view, headers: record.versionHeaders)
    }

    private func remove(
        _ request: APIRequest<String, Nothing, Nothing>
    ) async throws(Problem) -> Reply<DeletedView> {
        let record = try await master.operations.tokens.remove(
            request.path,
            of: request.call.namedTenant,
            as: master.caller(request.call)
        )
        return .json(DeletedView(name: request.path), headers: record.versionHeaders)
    }
}

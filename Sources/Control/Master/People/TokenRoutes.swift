internal import API
internal import Fields
internal import Sealing
internal import LockLease
internal import Manifests
internal import MemberAPI
internal import Operations
internal import Vocabulary

/// The routes under `/v1/tokens`.
struct TokenRoutes: RouteGroup {
    let master: MasterContext

    var routes: [Route] {
        Route(Endpoints.tokens, .to(.manageTokens)) { request in
            let all = try await operations.tokens.list(
                of: request.call.namedTenant,
                as: caller(request)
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
        Route(Endpoints.createToken, .to(.manageTokens)) { request in
            let (token, record) = try await operations.tokens.create(
                request.body.scope(in: request.tenant, at: master.clock.now),
                as: caller(request)
            )
            var view = TokenView(record)
            view.text = token.text
            return .json(view, headers: record.versionHeaders)
        }
        Route(Endpoints.removeToken, .to(.manageTokens)) { request in
            let record = try await operations.tokens.remove(
                request.path,
                of: request.call.namedTenant,
                as: caller(request)
            )
            return .json(DeletedView(name: request.path), headers: record.versionHeaders)
        }
    }
}

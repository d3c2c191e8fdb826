// Tokens, for their admins.

internal import Sealing
internal import HTTPService
internal import LockLease
internal import Manifests
internal import MemberAPI
internal import Operations
internal import Vocabulary

/// The routes under `/v1/tokens`.
struct TokenRoutes: Sendable {
    let master: MasterParts

    var routes: [Route] {
        [
            Route(
                "GET",
                "/v1/tokens",
                .to(.manageTokens),
                .does(
                    "Lists tokens, without their texts",
                    .page(.token),
                    headers: [Call.onlyTenantHeader]
                ),
                takes: ["limit", "cursor"],
                list
            ),
            Route(
                "POST",
                "/v1/tokens",
                .to(.manageTokens),
                .does("Makes a token, and shows it this once", .token, statuses: [201]),
                body: ["name", "role", "tenant", "app", "ttl"],
                create
            ),
            Route(
                "DELETE",
                "/v1/tokens/{id}",
                .to(.manageTokens),
                .does("Takes a token back", .deleted, headers: [Call.onlyTenantHeader]),
                remove
            ),
        ]
    }

    private func list(_ call: Call) async throws(Problem) -> HTTPResponse {
        let all = try await master.operations.tokens(of: call.namedTenant, as: master.caller(call))
        let tokens = try call.slice(of: all) {
            $0.createdAt.unixMilliseconds.ledgerKey + TokenScope.id(of: $0.key.name)
        }
        let keys = tokens.items.map { TokenScope.useKey(of: $0.key.name) }
        let uses = try await Ledger(master.store).values(keys)
        return tokens.answer(zip(tokens.items, keys).map { Self.view($0, use: uses[$1]) })
    }

    private func create(_ call: Call) async throws(Problem) -> HTTPResponse {
        let scope = try TokenScope(
            wish: try call.document(),
            tenant: call.tenant,
            at: master.clock.now
        )
        let (token, record) = try await master.operations.createToken(
            scope,
            as: master.caller(call)
        )
        return .json(
            Self.view(record, use: nil).with(["token": .string(token.text)]),
            status: 201,
            headers: record.tags
        )
    }

    private func remove(_ call: Call) async throws(Problem) -> HTTPResponse {
        let record = try await master.operations.removeToken(
            call.capture("id"),
            of: call.namedTenant,
            as: master.caller(call)
        )
        return .json(["name": .string(call.capture("id")), "deleted": true], headers: record.tags)
    }

    static func view(_ record: ObjectRecord, use: Value?) -> Value {
        let scope = TokenScope(record)
        return [
            "kind": "token", "id": .string(TokenScope.id(of: record.key.name)),
            "name": .of(scope?.name), "tenant": .of(scope?.tenant), "role": .of(scope?.role.word),
            "app": .of(scope?.app), "expires": .of(scope?.expires),
            "created": .of(record.createdAt), "created_by": .string(record.author),
            "last_used": use ?? .null,
        ]
    }
}

// Users, for their admins.

internal import SignIn
internal import HTTPService
internal import LockLease
internal import Manifests
internal import MemberAPI
internal import Operations
internal import Vocabulary

/// The routes under `/v1/users`.
struct UserRoutes: Sendable {
    private static let fields = User.ownFields + ["role", "cluster_role"]

    let master: MasterParts

    var routes: [Route] {
        let access = Access.to(.manageUsers)
        return [
            Route(
                "GET",
                "/v1/users",
                access,
                .does("Lists users", .page(.user), headers: [Call.onlyTenantHeader]),
                takes: ["limit", "cursor"],
                list
            ),
            Route(
                "POST",
                "/v1/users",
                access,
                .does("Adds a user, and answers the link that invites him", .user, statuses: [201]),
                body: BodyRule(["name"] + Self.fields),
                add
            ),
            Route(
                "GET",
                "/v1/users/{user}",
                access,
                .does("Shows a user with his sessions", .user),
                show
            ),
            Route(
                "PATCH",
                "/v1/users/{user}",
                access,
                .does("Changes a user; null removes a field or a role", .user),
                body: BodyRule(Self.fields),
                set
            ),
            Route(
                "DELETE",
                "/v1/users/{user}",
                access,
                .does("Removes a user, and lists the tokens that he has made", .deletedUser),
                takes: [.toggle("revoke_tokens")],
                remove
            ),
            Route(
                "POST",
                "/v1/users/{user}:link",
                access,
                .does(
                    "Makes a link by which he chooses a new password",
                    ["link": .text],
                    statuses: [201]
                ),
                link
            ),
            Route(
                "DELETE",
                "/v1/users/{user}/sessions",
                access,
                .does("Signs him out everywhere", statuses: [204]),
                signOut
            ),
        ]
    }

    private func list(_ call: Call) async throws(Problem) -> HTTPResponse {
        let users = try call.slice(
            of: try await master.operations.users(of: call.namedTenant, as: master.caller(call)),
            by: \.name
        )
        return users.answer(users.items.map(\.value))
    }

    private func add(_ call: Call) async throws(Problem) -> HTTPResponse {
        let (user, code) = try await master.operations.addUser(
            try call.document(),
            as: master.caller(call)
        )
        return .json(user.value.with(link(code, call)), status: 201)
    }

    private func show(_ call: Call) async throws(Problem) -> HTTPResponse {
        let (user, sessions) = try await master.operations.user(
            call.capture("user"),
            as: master.caller(call)
        )
        return .json(user.value.with(["sessions": .array(sessions.map(\.value))]))
    }

    private func set(_ call: Call) async throws(Problem) -> HTTPResponse {
        let changed = try await master.operations.setUser(
            call.capture("user"),
            try call.document(),
            as: master.caller(call)
        )
        if changed.isUnchanged { return .json(changed.user.value.with(["unchanged": true])) }
        let user = changed.user.value.with(changed.code.map { link($0, call) } ?? [:])
        return .json(changed.ended.isEmpty ? user : user.with(["ended": .of(changed.ended)]))
    }

    private func remove(_ call: Call) async throws(Problem) -> HTTPResponse {
        let name = call.capture("user")
        let tokens = try await master.operations.removeUser(
            name,
            tokens: call.toggle("revoke_tokens") ? .revoked : .kept,
            as: master.caller(call)
        ).map { TokenRoutes.view($0, use: nil) }
        return .json(["name": .string(name), "deleted": true, "tokens": .array(tokens)])
    }

    private func link(_ call: Call) async throws(Problem) -> HTTPResponse {
        let code = try await master.operations.link(
            forUser: call.capture("user"),
            as: master.caller(call)
        )
        return .json(.object(link(code, call)), status: 201)
    }

    private func signOut(_ call: Call) async throws(Problem) -> HTTPResponse {
        try await master.operations.signOut(user: call.capture("user"), as: master.caller(call))
        return HTTPResponse(status: 204)
    }

    private func link(_ code: LoginSecret, _ call: Call) -> [String: Value] {
        ["link": .string(master.sessions.site.link(code, for: call.request))]
    }
}

// The API of sessions, and of one's own account.

internal import HTTPService
internal import LockLease
internal import Manifests
package import MemberAPI
internal import Operations
internal import Vocabulary

/// `/v1/sessions` and `/v1/whoami`.
struct SessionRoutes: Sendable {
    private static let credentials = ["name", "password", "token", "code"]
    private static let caller = Schema.named(
        "Caller",
        [
            "name": .text, "kind": .words(["user", "token", "member"]), "tenant": .text,
            "role": .role.orNull, "roles": .map(.role), "cluster_role": .role.orNull,
            "app": .text.orNull, "expires": .instant.orNull, "session": .text.orNull,
            "mail?": .text.orNull, "language?": .text.orNull, "zone?": .text.orNull,
        ]
    )

    let sessions: Sessions

    var routes: [Route] {
        [
            Route(
                "POST",
                "/v1/sessions",
                .open,
                .does("Signs in, and sets a cookie", Self.caller, statuses: [201]),
                body: BodyRule(Self.credentials),
                signIn
            ),
            Route(
                "GET",
                "/v1/sessions",
                .signedIn,
                .does("Lists one's sessions", .page(.session)),
                list
            ),
            Route(
                "DELETE",
                "/v1/sessions",
                .signedIn,
                .does("Signs out here, or everywhere", statuses: [204]),
                takes: [.toggle("all")],
                signOut
            ),
            Route(
                "DELETE",
                "/v1/sessions/{id}",
                .signedIn,
                .does("Ends one of one's sessions", statuses: [204]),
                signOut
            ),
            Route(
                "POST",
                "/v1/sessions:link",
                .signedIn,
                .does(
                    "Makes a link that signs in once with this token's rights",
                    ["link": .text],
                    statuses: [201]
                ),
                link
            ),
            Route(
                "GET",
                "/v1/sessions/me",
                .signedIn,
                .does("The same as /v1/whoami", Self.caller),
                show
            ),
            Route(
                "GET",
                "/v1/whoami",
                .signedIn,
                .does("Tells who the caller is, and his roles", Self.caller),
                show
            ),
            Route(
                "PATCH",
                "/v1/whoami",
                .signedIn,
                .does("Changes one's mail, language or zone", Self.caller),
                body: BodyRule(User.ownFields),
                setProfile
            ),
            Route(
                "PUT",
                "/v1/whoami/password",
                .signedIn,
                .does("Changes one's password, and ends one's other sessions", statuses: [204]),
                body: ["old_password", "password"],
                setPassword
            ),
        ]
    }

    private func signIn(_ call: Call) async throws(Problem) -> HTTPResponse {
        guard call.request.body.count <= 8_192 else {
            throw Problem(.tooLarge, "Send 8192 bytes at most.")
        }
        let document = try call.document()
        try document.demandMembers(Self.credentials)
        let secret = try await sessions.open(
            by: document.object?.compactMapValues(\.string) ?? [:],
            call.request
        )
        let principal = try await sessions.principal(
            ofSession: secret.text,
            from: call.request.peer
        )
        return .json(try await view(principal, in: principal.home), status: 201).holding(secret)
    }

    private func list(_ call: Call) async throws(Problem) -> HTTPResponse {
        .page(try await sessions.accounts.state(of: try account(call)).login.sessions.map(\.value))
    }

    private func signOut(_ call: Call) async throws(Problem) -> HTTPResponse {
        let id =
            call.toggle("all")
            ? nil : call.captures["id"] ?? call.principal.session ?? "of this request"
        try await sessions.accounts.signOut(
            try account(call),
            session: id,
            by: sessions.caller(of: call).source
        )
        let done = HTTPResponse(status: 204)
        return id == nil || id == call.principal.session ? done.holding(nil) : done
    }

    /// Not for sessions: by a link a stolen one could outlast its end, or set a password.
    private func link(_ call: Call) async throws(Problem) -> HTTPResponse {
        guard let token = call.principal.token, call.principal.session == nil else {
            throw Problem(
                .conflict,
                "Only a token is made into a link.",
                hint: "rota user link NAME"
            )
        }
        let code = try await sessions.accounts.link(
            for: .token(token),
            lasting: .seconds(3_600),
            by: sessions.caller(of: call).source
        )
        return .json(["link": .string(sessions.site.link(code, for: call.request))], status: 201)
    }

    private func show(_ call: Call) async throws(Problem) -> HTTPResponse {
        .json(try await view(call.principal, in: call.tenant))
    }

    private func setProfile(_ call: Call) async throws(Problem) -> HTTPResponse {
        try await sessions.operations.setProfile(try call.document(), as: try user(call))
        return try await show(call)
    }

    private func setPassword(_ call: Call) async throws(Problem) -> HTTPResponse {
        let (user, document) = (try user(call), try call.document())
        do throws(Problem) {
            try await sessions.throttled(user.name, call.request) { () async throws(Problem) in
                try await sessions.accounts.changePassword(
                    of: user.source,
                    from: document.text("old_password"),
                    to: document.text("password"),
                    keeping: call.principal.session
                )
            }
        } catch {
            throw error.kind == .notSignedIn
                ? .field("old_password", "this is not your password") : error
        }
        return HTTPResponse(status: 204)
    }

    private func account(_ call: Call) throws(Problem) -> Account {
        if let token = call.principal.token { return .token(token) }
        return .user(try user(call).name)
    }

    /// A token may be called like a user, and is none.
    private func user(_ call: Call) throws(Problem) -> Caller {
        guard call.principal.token == nil, !call.principal.isMember else {
            throw Problem(
                .conflict,
                "\(call.principal.name) is a token, and no user.",
                hint: "rota user set NAME"
            )
        }
        return sessions.caller(of: call)
    }

    private func view(_ principal: Principal, in tenant: String) async throws(Problem) -> Value {
        let kind = principal.isMember ? "member" : principal.token == nil ? "user" : "token"
        let user =
            kind == "user" ? try await sessions.accounts.state(of: .user(principal.name)).user : nil
        return (user?.value ?? [:]).with([
            "name": .string(principal.name), "kind": .string(kind), "tenant": .string(tenant),
            "role": .of(principal.role(in: tenant)?.word),
            "roles": .object(principal.roles.mapValues { .string($0.word) }),
            "cluster_role": .of(principal.clusterRole?.word),
            "app": .of(principal.scope?.app), "expires": .of(principal.scope?.expires),
            "session": .of(principal.session),
        ])
    }
}

extension Schema {
    package static let session = named(
        "Session",
        ["id": .text, "created": .instant, "expires": .instant, "address": .text, "browser": .text]
    )
}

// Routes with which admins manage users.

internal import API
internal import SignIn
internal import HTTPService
internal import LockLease
internal import Manifests
internal import MemberAPI
internal import Operations
internal import Vocabulary

/// The routes under `/v1/users`.
struct UserRoutes: Sendable {
    let master: MasterContext

    var routes: [Route] {
        let access = Access.to(.manageUsers)
        return [
            Route(Endpoints.users, access, list),
            Route(Endpoints.addUser, access, add),
            Route(Endpoints.user, access, show),
            Route(Endpoints.changeUser, access, change),
            Route(Endpoints.removeUser, access, remove),
            Route(Endpoints.linkUser, access, makeLink),
            Route(Endpoints.signUserOut, access, signOut),
        ]
    }

    private func list(
        _ request: APIRequest<Nothing, PageQuery, Nothing>
    ) async throws(Problem) -> UserListing {
        let call = request.call
        let all = try await master.operations.users.users(
            of: call.namedTenant,
            as: master.caller(call)
        )
        let users = request.query.slice(of: all, by: \.name)
        return users.listing(of: users.items.map(UserView.init))
    }

    private func add(
        _ request: APIRequest<Nothing, Nothing, NewUserRequest>
    ) async throws(Problem) -> UserView {
        let caller = master.caller(request.call)
        let (user, code) = try await master.operations.users.add(request.body, as: caller)
        var view = UserView(user)
        view.link = link(code, request.call)
        return view
    }

    private func show(
        _ request: APIRequest<String, Nothing, Nothing>
    ) async throws(Problem) -> UserView {
        let caller = master.caller(request.call)
        let (user, sessions) = try await master.operations.users.user(request.path, as: caller)
        var view = UserView(user)
        view.sessions = sessions.map { Encoded($0.view) }
        return view
    }

    private func change(
        _ request: APIRequest<String, Nothing, UserChangeRequest>
    ) async throws(Problem) -> UserView {
        let caller = master.caller(request.call)
        let changed = try await master.operations.users.update(
            request.path,
            request.body,
            as: caller
        )
        var view = UserView(changed.user)
        view.isUnchanged = changed.isUnchanged
        guard !changed.isUnchanged else { return view }
        view.link = changed.code.map { link($0, request.call) }
        view.ended = changed.revoked
        return view
    }

    private func remove(
        _ request: APIRequest<String, UserRemovalQuery, Nothing>
    ) async throws(Problem) -> RemovedUserView {
        let tokens = try await master.operations.users.remove(
            request.path,
            tokens: request.query.revokesTokens ? .revoked : .kept,
            as: master.caller(request.call)
        )
        return RemovedUserView { view in
            view.user = DeletedView(name: request.path)
            view.tokens = tokens.map(TokenView.init)
        }
    }

    private func makeLink(
        _ request: APIRequest<String, Nothing, Nothing>
    ) async throws(Problem) -> LinkView {
        let caller = master.caller(request.call)
        let code = try await master.operations.users.link(forUser: request.path, as: caller)
        return LinkView { $0.link = link(code, request.call) }
    }

    private func signOut(
        _ request: APIRequest<String, Nothing, Nothing>
    ) async throws(Problem) -> Nothing {
        try await master.operations.users.signOut(
            user: request.path,
            as: master.caller(request.call)
        )
        return Nothing()
    }

    private func link(_ code: LoginSecret, _ call: Call) -> String {
        master.sessions.site.link(code, for: call.request)
    }
}

internal import API
internal import SignIn
internal import HTTPService
internal import Manifests
internal import MemberAPI
internal import Operations
internal import Vocabulary

/// The routes under `/v1/users`.
struct UserRoutes: RouteGroup {
    let master: MasterContext

    var routes: [Route] {
        let access = Access.to(.manageUsers)
        Route(Endpoints.users, access) { request in
            let all = try await operations.users.users(
                of: request.call.namedTenant,
                as: caller(request)
            )
            let users = request.query.slice(of: all, by: \.name)
            return users.listing(of: users.items.map(UserView.init))
        }
        Route(Endpoints.addUser, access) { request in
            let (user, code) = try await operations.users.add(request.body, as: caller(request))
            var view = UserView(user)
            view.link = link(code, request.call)
            return view
        }
        Route(Endpoints.user, access) { request in
            let (user, sessions) = try await operations.users.user(
                request.path,
                as: caller(request)
            )
            return modified(UserView(user)) { $0.sessions = sessions.map(Encoded.init) }
        }
        Route(Endpoints.changeUser, access) { request in
            let changed = try await operations.users.update(
                request.path,
                request.body,
                tokens: request.query.revokesTokens ? .revoked : .kept,
                as: caller(request)
            )
            var view = UserView(changed.user)
            view.isUnchanged = changed.isUnchanged
            view.tokens = changed.tokens.map(TokenView.init)
            guard !changed.isUnchanged else { return view }
            view.link = changed.code.map { link($0, request.call) }
            view.ended = changed.revoked
            return view
        }
        Route(Endpoints.removeUser, access) { request in
            let tokens = try await operations.users.remove(
                request.path,
                tokens: request.query.revokesTokens ? .revoked : .kept,
                as: caller(request)
            )
            return RemovedUserView { view in
                view.user = DeletedView(name: request.path)
                view.tokens = tokens.map(TokenView.init)
            }
        }
        Route(Endpoints.linkUser, access) { request in
            let code = try await operations.users.link(forUser: request.path, as: caller(request))
            return LinkView { $0.link = link(code, request.call) }
        }
        Route(Endpoints.signUserOut, access) { request in
            try await operations.users.signOut(user: request.path, as: caller(request))
            return Nothing()
        }
    }

    private func link(_ code: LoginSecret, _ call: Call) -> String {
        master.sessions.site.link(code, for: call.request)
    }
}

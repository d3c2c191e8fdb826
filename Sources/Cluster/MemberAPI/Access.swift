// Callers' identities and the access levels that routes require.

package import Manifests
internal import Operations
package import Vocabulary

/// The access level that a route requires, which also implies whose data it touches.
package enum Access: Equatable, Sendable {
    /// Requires no authentication, as for health checks.
    case open
    /// Requires any signed-in caller; the route touches only the caller's own data.
    case signedIn
    /// Requires this role in the request's tenant.
    case role(Role)
    /// Requires this role in the request's tenant, or a worker's token.
    ///
    /// For a worker, the route itself must check that the job belongs to the worker's app.
    case roleOrApp(Role)
    /// Requires this cluster-wide role; the route touches data that all tenants share.
    case clusterRole(Role)
    /// Requires permission to act as an app's worker; the route checks which app.
    case worker
    /// Members of the cluster only.
    case cluster

    /// Whether routes with this access level reject unknown input.
    ///
    /// Open routes are called by third-party programs, which add input of their own, and cluster
    /// members may run another release.
    var isStrict: Bool { self != .open && self != .cluster }

    /// Whether only callers who belong to the request's tenant are admitted.
    package var isTenantScoped: Bool {
        switch self {
        case .role, .roleOrApp: true
        case .open, .signedIn, .clusterRole, .worker, .cluster: false
        }
    }

    var label: String {
        switch self {
        case .open: "anybody"
        case .signedIn: "signed in"
        case .role(let role): "tenant \(role.word)"
        case .roleOrApp(let role): "tenant \(role.word), or the job's app"
        case .clusterRole(let role): "cluster \(role.word)"
        case .cluster: "member"
        case .worker: "worker"
        }
    }
}

/// The caller of one request.
package struct Principal: Equatable, Sendable {
    package let name: String
    /// The caller's roles, keyed by tenant.
    package let roles: [String: Role]
    /// For each tenant in which a user's role is limited to an app, that app.
    package private(set) var apps: [String: String] = [:]
    /// The caller's cluster-wide role, which also applies in every tenant.
    package let clusterRole: Role?
    /// Whether the caller is a node or master rather than a person.
    package let isMember: Bool
    /// The digest of the service's token that grants these rights.
    package internal(set) var token: String?
    package internal(set) var scope: TokenScope?
    /// The revision of the commit that created the token.
    var tokenRevision: Revision?
    /// The id of the browser's session, or of the personal token.
    package var session: String?
    /// When the personal token expires; `nil` if the caller has not presented one.
    package internal(set) var personalTokenEnd: Instant?

    /// Creates a caller with one role, which is cluster-wide if `tenant` is `*`.
    package init(name: String, tenant: String, role: Role, isMember: Bool = false) {
        self.name = name
        roles = tenant == "*" || tenant.isEmpty ? [:] : [tenant: role]
        clusterRole = tenant == "*" ? role : nil
        self.isMember = isMember
    }

    /// Creates a caller with the roles of `user`, each lowered to `limit`.
    package init(_ user: User, atMost limit: Role = .admin) {
        (name, apps, isMember) = (user.name, user.apps, false)
        roles = user.roles.mapValues { min($0, limit) }
        clusterRole = user.clusterRole.map { min($0, limit) }
    }

    package static let anonymous = Self(name: "", tenant: "", role: .reader)

    /// The tenant to use when a request does not name one.
    package var defaultTenant: String {
        if role(in: "default") != nil { return "default" }
        return roles.keys.min() ?? "default"
    }

    /// The caller's effective role in `tenant`; `nil` if the tenant is invisible to the caller.
    package func role(in tenant: String) -> Role? {
        [roles[tenant], clusterRole].compactMap(\.self).max()
    }

    /// The part of `tenant` that the caller sees.
    package func filter(in tenant: String) -> AppFilter { AppFilter(scope?.app ?? apps[tenant]) }

    /// Throws unless the caller has the level `access` in `tenant`.
    func require(_ access: Access, in tenant: String) throws {
        if access == .open || access == .signedIn { return }
        guard let role = role(in: tenant) else {
            throw Problem.noTenant(tenant, among: roles.keys.sorted())
        }
        switch access {
        case .role(let needed) where role < needed,
            .roleOrApp(let needed) where role < needed && role != .worker:
            throw Problem.roleRequired(needed, ofCluster: false, name, is: role, in: tenant)
        case .clusterRole(let needed):
            guard let clusterRole, clusterRole >= needed else {
                throw Problem.roleRequired(needed, ofCluster: true, name, is: role, in: tenant)
            }
            // The role suffices, but a caller that is limited to one app may not use it.
            if let app = filter(in: tenant).app { throw Problems.apps.tokenForApp(app) }
        case .cluster where !isMember:
            throw Problems.callers.membersOnly(name, role.word)
        case .open, .signedIn, .role, .roleOrApp, .cluster, .worker: break
        }
    }
}

// Who asks, and what they may do.

package import Manifests
internal import Operations
package import Vocabulary

/// What a route asks of its caller, and so whose things it touches.
package enum Access: Equatable, Sendable {
    /// Anybody, as for health.
    case open
    /// Anybody who has signed in: it touches what is their own.
    case signedIn
    /// This role in the tenant that the request is about.
    case role(Role)
    /// The same, or the code of the app that carries the job out; the route checks the job.
    case roleOrApp(Role)
    /// This role for the whole cluster: it touches what all tenants share.
    case clusterRole(Role)
    /// Whoever may do the work of an app; the route checks which.
    case worker
    /// Members of the cluster only.
    case cluster

    /// Whether its routes refuse what they do not know.
    ///
    /// Open routes are called by strangers' programs, which add things of their own, and members of
    /// the cluster may be of another release.
    var isStrict: Bool {
        switch self {
        case .open, .cluster: false
        case .signedIn, .role, .roleOrApp, .clusterRole, .worker: true
        }
    }

    /// Whether it lets in only callers who belong to the tenant of the request.
    package var isOfTenant: Bool {
        switch self {
        case .role, .roleOrApp: true
        case .open, .signedIn, .clusterRole, .worker, .cluster: false
        }
    }

    /// As the API's description says it.
    var words: String {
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
    /// By tenant.
    package let roles: [String: Role]
    /// Counts in every tenant, too.
    package let clusterRole: Role?
    /// A node or master rather than a person.
    package let isMember: Bool
    /// The digest of the token whose rights these are.
    package internal(set) var token: String?
    package internal(set) var scope: TokenScope?
    /// The commit that has made the token.
    var tokenRevision: Revision?
    /// The id of the browser's session.
    package var session: String?

    /// Somebody with one role; `tenant` is `*` if that is for the cluster.
    package init(name: String, tenant: String, role: Role, isMember: Bool = false) {
        self.name = name
        roles = tenant == "*" || tenant.isEmpty ? [:] : [tenant: role]
        clusterRole = tenant == "*" ? role : nil
        self.isMember = isMember
    }

    package init(_ user: User) {
        (name, roles, clusterRole, isMember) = (user.name, user.roles, user.clusterRole, false)
    }

    package static let anonymous = Self(name: "", tenant: "", role: .reader)

    /// The tenant of a request that names none.
    package var home: String {
        role(in: "default") == nil ? roles.keys.min() ?? "default" : "default"
    }

    /// `nil`: for this caller there is no such tenant.
    package func role(in tenant: String) -> Role? {
        [roles[tenant], clusterRole].compactMap(\.self).max()
    }

    /// Refuses a caller who may not do in `tenant` what `access` guards.
    func demand(_ access: Access, in tenant: String) throws(Problem) {
        if access == .open || access == .signedIn { return }
        guard let role = role(in: tenant) else {
            throw .noTenant(tenant, among: roles.keys.sorted())
        }
        switch access {
        case .role(let needed) where role < needed,
            .roleOrApp(let needed) where role < needed && role != .worker:
            throw .needs(needed, ofCluster: false, name, is: role, in: tenant)
        case .clusterRole(let needed) where clusterRole.map({ $0 < needed }) ?? true:
            throw .needs(needed, ofCluster: true, name, is: role, in: tenant)
        case .cluster where !isMember:
            throw Refusals.callers.membersOnly(name, role.word)
        case .open, .signedIn, .role, .roleOrApp, .clusterRole, .cluster, .worker: break
        }
    }
}

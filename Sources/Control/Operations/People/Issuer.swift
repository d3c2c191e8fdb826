internal import Manifests
internal import Vocabulary

/// Who created a sign-in link, and so could know the credentials that came from it.
///
/// A link's creator can use it themselves. So a password set through a link, and the sessions
/// opened by either, inherit the link's issuer.
enum Issuer: Equatable, Sendable {
    /// A fully trusted source: a cluster admin, a command on a master, a token or single sign-on.
    case cluster
    /// An admin of that tenant alone.
    case tenant(String)
    /// Not recorded: masters of release 0.2.0 neither write nor preserve the issuer.
    case unknown

    /// Reads what ``value`` wrote.
    init(_ value: Value?) {
        self = value?.string.map { $0 == "*" ? .cluster : .tenant($0) } ?? .unknown
    }

    var value: Value {
        switch self {
        case .cluster: "*"
        case .tenant(let name): .string(name)
        case .unknown: .null
        }
    }

    /// Whether this issuer's credentials stay valid after the user changes from `former` to `user`.
    func mayActAs(_ user: User, formerly former: User) -> Bool {
        switch self {
        case .cluster: true
        case .tenant(let name): user.onlyTenant == name
        // The issuer may have been any tenant's admin, who would gain all the new rights.
        case .unknown:
            (user.onlyTenant != nil && user.onlyTenant == former.onlyTenant)
                || !user.hasRights(beyond: former)
        }
    }
}

// Who asks for an operation.

package import LockLease
package import Vocabulary

/// Somebody who has signed in, whichever way their wishes come.
package struct Caller: Equatable, Sendable {
    /// What the audit log says of them.
    package var source: AuditSource
    /// The one tenant in which they act.
    package let tenant: String
    /// Their role there.
    package let role: Role
    /// Their role for what all tenants share, if they have one.
    package let clusterRole: Role?
    /// The app to whose jobs their token is limited.
    package var app: String?
    /// When their token runs out.
    package var expires: Instant?
    /// The user to whom the tokens that they make are put down: the caller, or their token's maker.
    package var maker: String

    package init(name: String, tenant: String, role: Role, clusterRole: Role? = nil) {
        source = AuditSource(name: name)
        self.tenant = tenant
        self.role = role
        self.clusterRole = clusterRole
        maker = name
    }

    /// What stands as the author of their changes.
    package var name: String { source.name }

    package func may(_ permission: Permission) -> Bool {
        (permission.isOfCluster ? clusterRole : role).map { $0 >= permission.role } ?? false
    }

    /// Refuses a caller who may not take the runs of the app `name`.
    ///
    /// Whoever takes a run says how it has ended, and what the jobs after it are given. So it takes
    /// a token for that app, or somebody who could change the job anyway.
    package func demandWork(of name: String) throws(Problem) {
        let isAllowed = app.map { $0 == name && role != .reader } ?? may(.editJob)
        guard !isAllowed else { return }
        throw Refusals.apps.tokenNotForWork(self.name, name.plain)
    }

    /// The same caller with no more rights than a worker of `app` has.
    func asWorker(of app: String) -> Self {
        var worker = Self(name: name, tenant: tenant, role: .worker)
        worker.source = source
        worker.app = app
        return worker
    }

    /// Refuses a caller who does not have `permission`.
    package func demand(_ permission: Permission) throws(Problem) {
        guard !may(permission) else { return }
        throw .needs(permission.role, ofCluster: permission.isOfCluster, name, is: role, in: tenant)
    }
}

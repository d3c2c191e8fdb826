package import LockLease
package import Vocabulary

/// An authenticated user or program with its roles, independent of the interface that it uses.
package struct Caller: Equatable, Sendable {
    /// The caller's identity in the audit log.
    package var source: AuditSource
    /// The one tenant in which the caller acts.
    package let tenant: String
    /// The caller's role in that tenant.
    package let role: Role
    /// The caller's role for resources that all tenants share, if any.
    package let clusterRole: Role?
    /// The app to whose jobs the caller is restricted.
    package var app: String?
    /// The name of the worker process that makes the request, if it has given one.
    package var process: String?
    /// Whether the caller is a person, and not a service.
    package var isUser = false
    /// When the token of the calling service expires.
    package var expires: Instant?
    /// The user to whom new tokens are attributed: the caller, or whoever created its token.
    package var creator: String

    package init(name: String, tenant: String, role: Role, clusterRole: Role? = nil) {
        source = AuditSource(name: name)
        self.tenant = tenant
        self.role = role
        self.clusterRole = clusterRole
        creator = name
    }

    /// An operator for the background work that an earlier request of `author` has caused.
    init(onBehalfOf author: String, in tenant: String, via cause: String) {
        self.init(name: author, tenant: tenant, role: .operator)
        source = AuditSource(name: author, via: cause)
    }

    /// The name recorded as the author of the caller's changes.
    package var name: String { source.name }

    /// The author in an object's history, which includes the process.
    var author: String { process.map { "\(name) (\($0.truncated(to: 100)))" } ?? name }

    /// The part of the tenant that the caller sees.
    package var filter: AppFilter { AppFilter(app) }

    /// Whether the object `key` is in the caller's part of their tenant.
    func sees(_ key: ObjectKey) -> Bool { key.tenant == tenant && filter.admits(key.name) }

    package func may(_ permission: Permission) -> Bool {
        guard app == nil || permission.isAboutJobs else { return false }
        return (permission.isClusterWide ? clusterRole : role).map { $0 >= permission.role }
            ?? false
    }

    /// Refuses a caller who may not take the runs of the app `name`.
    ///
    /// A worker reports a run's outcome and the inputs of the jobs after it. So this requires a
    /// service's token for that app, or permission to edit the job anyway.
    package func requireWorkerAccess(of name: String) throws {
        let isServiceOfApp = app != nil && !isUser && role != .reader
        // A caller who is restricted to another app is always refused.
        let isAllowed = (app ?? name) == name && (isServiceOfApp || may(.editJob))
        guard !isAllowed else { return }
        throw Problems.apps.tokenNotForWorker(self.name, name.sanitized)
    }

    /// The same caller with no more rights than a worker of `app` has.
    func asWorker(of app: String) -> Self {
        var worker = Self(name: name, tenant: tenant, role: .worker)
        worker.source = source
        worker.app = app
        worker.process = process
        return worker
    }

    package func require(_ permission: Permission) throws {
        guard !may(permission) else { return }
        if !permission.isAboutJobs { try requireWholeTenant() }
        let (needed, ofCluster) = (permission.role, permission.isClusterWide)
        throw Problem.roleRequired(needed, ofCluster: ofCluster, name, is: role, in: tenant)
    }

    /// Refuses a caller who is restricted to an app, for something that all apps share.
    package func requireWholeTenant() throws {
        if let app { throw Problems.apps.tokenForApp(app) }
    }

    /// Refuses a caller who does not see the job `name`, whether or not it exists.
    package func requireOwn(job name: String) throws {
        guard let app, !filter.admits(name) else { return }
        throw Problems.apps.notOwnedByApp(ObjectKind.job.rawValue, name, app, app.lowercased())
    }

    /// The key of the job `name` in the caller's tenant.
    package func job(_ name: String) -> ObjectKey { key(.job, name) }

    func key(_ kind: ObjectKind, _ name: String) -> ObjectKey {
        ObjectKey(tenant: tenant, kind: kind, name: name)
    }
}

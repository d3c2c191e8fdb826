package import Vocabulary

/// A permission that an operation requires; this is the only table of the roles that have it.
package enum Permission: CaseIterable, Sendable {
    case pauseJob
    case resumeJob
    case startJob
    case backfillJob
    case cancelStarts
    case killRun
    case retryRun
    /// Setting a run's outcome manually.
    case markRun
    case approveRun
    /// Setting, cancelling and retrying timers.
    case changeTimers
    case sendMessage
    case silenceIncidents
    case drainNode
    case editJob
    case editCalendar
    case applyManifests
    case backUpCluster
    case restoreCluster
    /// Holding the whole cluster, and releasing it.
    case holdCluster
    case editTenant
    /// Creating and removing tenants, and setting their quotas.
    case governTenants
    case manageUsers
    case manageTokens
    /// Managing users and tokens whose rights go beyond one tenant.
    case governAccess
    case readAudit

    /// The lowest role that has the permission; all role checks use this.
    package var role: Role {
        switch self {
        case .pauseJob, .resumeJob, .startJob, .backfillJob, .cancelStarts, .killRun, .retryRun,
            .markRun, .approveRun, .changeTimers, .sendMessage, .silenceIncidents,
            .drainNode:
            .operator
        case .editJob, .editCalendar, .applyManifests: .editor
        case .backUpCluster, .restoreCluster, .editTenant, .governTenants, .manageUsers,
            .manageTokens, .governAccess, .readAudit, .holdCluster:
            .admin
        }
    }

    /// Whether the permission is used on single jobs, so that a caller limited to an app keeps it.
    var isAboutJobs: Bool {
        switch self {
        case .pauseJob, .resumeJob, .startJob, .backfillJob, .cancelStarts, .killRun, .retryRun,
            .markRun, .approveRun, .changeTimers, .editJob, .applyManifests:
            true
        case .sendMessage, .silenceIncidents, .drainNode, .editCalendar, .backUpCluster,
            .restoreCluster, .holdCluster,
            .editTenant, .governTenants, .manageUsers, .manageTokens, .governAccess, .readAudit:
            false
        }
    }

    /// Whether the permission covers resources shared by all tenants, and so needs a cluster role.
    package var isClusterWide: Bool {
        switch self {
        case .drainNode, .backUpCluster, .restoreCluster, .holdCluster, .governTenants,
            .governAccess:
            true
        case .pauseJob, .resumeJob, .startJob, .backfillJob, .cancelStarts, .killRun, .retryRun,
            .markRun, .approveRun, .changeTimers, .sendMessage, .silenceIncidents,
            .editJob, .editCalendar, .applyManifests, .editTenant, .manageUsers, .manageTokens,
            .readAudit:
            false
        }
    }
}

// The one table of who may have what done.

package import Vocabulary

/// What somebody has to be allowed for an operation.
package enum Permission: CaseIterable, Sendable {
    case pauseJob
    case resumeJob
    case startJob
    case backfillJob
    case cancelStarts
    case killRun
    case retryRun
    /// Saying that a step was done by hand.
    case markRun
    case approveRun
    /// Setting, cancelling and retrying them.
    case changeTimers
    case sendMessage
    case silenceIncidents
    case drainNode
    case editJob
    case editCalendar
    case applyManifests
    case backUpCluster
    case restoreCluster
    case editTenant
    /// Making and removing tenants, and setting their quotas.
    case governTenants
    case manageUsers
    case manageTokens
    /// Users and tokens whose rights go beyond one tenant.
    case governAccess
    case readAudit

    /// The least role that has it; whatever lets people in by their role asks here.
    package var role: Role {
        switch self {
        case .pauseJob, .resumeJob, .startJob, .backfillJob, .cancelStarts, .killRun, .retryRun,
            .markRun, .approveRun, .changeTimers, .sendMessage, .silenceIncidents,
            .drainNode:
            .operator
        case .editJob, .editCalendar, .applyManifests: .editor
        case .backUpCluster, .restoreCluster, .editTenant, .governTenants, .manageUsers,
            .manageTokens, .governAccess, .readAudit:
            .admin
        }
    }

    /// Whether it touches what all tenants share, so that only a role for the cluster counts.
    package var isOfCluster: Bool {
        switch self {
        case .drainNode, .backUpCluster, .restoreCluster, .governTenants, .governAccess: true
        case .pauseJob, .resumeJob, .startJob, .backfillJob, .cancelStarts, .killRun, .retryRun,
            .markRun, .approveRun, .changeTimers, .sendMessage, .silenceIncidents,
            .editJob, .editCalendar, .applyManifests, .editTenant, .manageUsers, .manageTokens,
            .readAudit:
            false
        }
    }
}

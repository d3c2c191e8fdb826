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
    case drainNode
    case editJob
    case editCalendar
    case applyManifests
    case backUpCluster
    case restoreCluster

    /// The least role that has it; whatever lets people in by their role asks here.
    package var role: Role {
        switch self {
        case .pauseJob, .resumeJob, .startJob, .backfillJob, .cancelStarts, .killRun, .retryRun,
            .drainNode:
            .operator
        case .editJob, .editCalendar, .applyManifests: .editor
        case .backUpCluster, .restoreCluster: .admin
        }
    }
}

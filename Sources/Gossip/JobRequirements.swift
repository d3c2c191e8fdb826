// A job's requirements for the node that runs it.

package import Vocabulary

/// A job's node eligibility terms, and the features that a node's release must support.
///
/// An edit is refused while a member lacks a required feature, but such a member may join later.
package struct JobRequirements: Hashable, Sendable {
    package let terms: Eligibility.Requirements
    private let features: [ClusterFeature]

    package init(of spec: JobSpec, in tenant: String = "default") {
        terms = Eligibility.Requirements(of: spec, in: tenant)
        features = ClusterFeature.allCases.filter { $0.isNeeded(by: spec) }
    }

    /// The `members` whose release is too old for the job, each with the release that it needs.
    package func outdated(among members: [Member]) -> [NodeName: Reason] {
        var reasons: [NodeName: Reason] = [:]
        for feature in features.sorted(by: { $0.since < $1.since }) {
            for member in members.lacking(feature) {
                reasons[member.name] =
                    Reasons.ineligibility.nodeOutdated("\(member.release)", "\(feature.since)")
            }
        }
        return reasons
    }

    /// Whether any of `candidates` may run the job, given their releases in `members`.
    package func areMet(byOneOf candidates: [Candidate], among members: [Member]) -> Bool {
        let outdated = outdated(among: members)
        return Eligibility(of: terms, among: candidates).eligible.contains {
            outdated[$0.name] == nil
        }
    }
}

extension ClusterFeature {
    /// Whether a node needs this feature to run `job` as specified.
    package func isNeeded(by job: JobSpec) -> Bool {
        switch self {
        case .flows: job.needsFlows
        case .serialChains: job.flow.isSerial
        case .timers: job.timers != nil
        case .extendedHooks: job.hasNewerHookFields
        case .multilineParameters: job.hasMultilineParameters
        case .containerOptions: job.hasNewerContainerFields
        case .fallbacks: job.hasFallbacks
        case .signedRequests: job.hasSignatureOrFinalStatuses
        case .boundsAndCooldowns: job.hasBoundsOrCooldown
        case .outageGrace: job.flow.outageGrace > .zero
        case .cycles: job.hasCycleOrAnchor
        case .extendedPatterns: job.hasNewerPatterns
        case .containers: job.hasContainer || job.pod != nil
        case .forbiddenRepetition: job.nodeLoss == .never
        case .extendedJobFields: job.hasExtendedFields
        case .secretURLs:
            if case .http(let task) = job.task { !task.secretsInURL.isEmpty } else { false }
        case .timerGroups: job.timers?.groupLimit != nil
        case .outboxes: job.isOutbox
        case .keptPods: job.pod?.keepFailed != nil
        case .extendedPlaceholders: job.hasNewerNames
        case .jsonNames: job.hasJSONNames
        case .attachedFiles: !job.attached.isEmpty
        case .storedSecrets: !job.secrets.storedNames.isEmpty
        case .runEvents, .runQuotas, .extendedQuotas, .recreatedTenants, .applySets, .channelFields,
            .incidentKinds, .scheduledPauses, .manualExecutors, .pauseOwners, .renames,
            .exactPayloads, .shebangs, .scopedCookies, .joinTokens, .cancelledTimes, .reopenedTimes,
            .problemReports, .clusterHold, .backupTokens, .jobSelectors, .personalAccess:
            false
        }
    }
}

// What a job asks of the node that is to run it.

package import Vocabulary

/// Whom a job admits, and what their release must be able to do.
///
/// An edit is refused while a member lacks what it needs, but such a member may join later.
package struct JobNeeds: Hashable, Sendable {
    package let terms: Eligibility.Terms
    private let features: [ClusterFeature]

    package init(of spec: JobSpec, in tenant: String = "default") {
        terms = Eligibility.Terms(of: spec, in: tenant)
        features = ClusterFeature.allCases.filter { $0.isNeeded(by: spec) }
    }

    /// Those of `members` whose release is too old for the job, each with words that say so.
    package func outdated(among members: [Member]) -> [NodeName: Reason] {
        var words: [NodeName: Reason] = [:]
        for feature in features.sorted(by: { $0.since < $1.since }) {
            for member in members.lacking(feature) {
                words[member.name] =
                    Reasons.obstacles.nodeOutdated("\(member.release)", "\(feature.since)")
            }
        }
        return words
    }

    /// Whether one of `candidates` may run the job; `members` tell their releases.
    package func areMet(byOneOf candidates: [Candidate], among members: [Member]) -> Bool {
        let outdated = outdated(among: members)
        return Eligibility(of: terms, among: candidates).eligible.contains {
            outdated[$0.name] == nil
        }
    }
}

extension ClusterFeature {
    /// Whether a node without it cannot run `job` as it is written.
    package func isNeeded(by job: JobSpec) -> Bool {
        switch self {
        case .flows: job.needsFlows
        case .serialChains: job.flow.isSerial
        case .timers: job.timers != nil
        case .fallbacks: job.hasFallbacks
        case .boundsAndCooldowns: job.hasBoundsOrCooldown
        case .outageGrace: job.flow.outageGrace > .zero
        case .cycles: job.hasCycleOrAnchor
        case .laterPatterns: job.hasLaterPatterns
        case .containers: job.hasContainer || job.pod != nil
        case .laterNames: job.hasLaterNames
        case .jsonNames: job.hasJSONNames
        case .attachedFiles: !job.attached.isEmpty
        case .storedSecrets: !job.secrets.storedNames.isEmpty
        case .runEvents, .runQuotas, .laterQuotas, .remadeTenants, .applySets, .channelFields,
            .troubleKinds, .plannedQuiet, .executorsByHand, .pauseOwners, .renames, .exactPayloads,
            .pastedScripts:
            false
        }
    }
}

// Features that a cluster can use only once all of its members support them.

internal import Vocabulary

/// A Rota version, as members advertise it.
package struct Release: Comparable, Sendable, CustomStringConvertible {
    private let numbers: [Int]

    /// Parses a version such as `0.2.0`, or returns `nil`.
    package init?(_ text: String) {
        let parts = text.split(separator: ".", omittingEmptySubsequences: false)
        numbers = parts.compactMap { Int($0) }
        guard numbers.count == 3, parts.count == 3 else { return nil }
    }

    fileprivate init(_ major: Int, _ minor: Int, _ patch: Int) {
        numbers = [major, minor, patch]
    }

    package static func < (lhs: Self, rhs: Self) -> Bool {
        lhs.numbers.lexicographicallyPrecedes(rhs.numbers)
    }

    package var description: String { numbers.map(String.init).joined(separator: ".") }
}

/// A feature that members of older releases would ignore or could not read.
///
/// While such a member exists, the feature is refused with the names of the members to update. It
/// is enabled automatically once the last of them is gone.
package enum ClusterFeature: CaseIterable, Sendable {
    /// The outcome of every run is reported to the store.
    case runEvents
    /// A tenant's quotas limit the runs that start, and can cause scheduled times to be skipped.
    case runQuotas
    /// Edits and messages obey the quotas of channels, users, messages and the like.
    case extendedQuotas
    /// Chains, shards, pools, parameters, approvals, and runs that end as skipped.
    case flows
    /// `{{json.NAME}}` in the templates of jobs.
    case jsonNames
    /// The `script` and `files` of shell tasks.
    case attachedFiles
    /// A tenant cannot see the data of a removed tenant with the same name.
    case recreatedTenants
    /// Objects name the set of manifests that they were applied with.
    case applySets
    /// The job list has objects of the kind `secret`.
    case storedSecrets
    /// A channel's `authorities` and `replicas`, a sender's name, and domains beyond ASCII.
    case channelFields
    /// Policies may name the incident kinds introduced with the unified incident list.
    case incidentKinds
    /// Chains that run one scheduled time at a time, and the results of all shards of a job.
    case serialChains
    /// Pauses and silences that begin later.
    case scheduledPauses
    /// Timers, webhooks, and the rates of pools.
    case timers
    /// The `fallbacks` of HTTP tasks.
    case fallbacks
    /// `first_day`, `last_day` and `cooldown`.
    case boundsAndCooldowns
    /// `\b` and `*?` in patterns.
    case extendedPatterns
    /// Executors added by a script, which need not register.
    case manualExecutors
    /// Tasks of the kinds `container` and `pod`.
    case containers
    /// A job can have several pauses at once, each with its own owner.
    case pauseOwners
    /// A dead node's run is declared lost only after its job's `outage_grace`.
    case outageGrace
    /// `every 2 weeks` after the fields of a schedule, and a job's `anchor`.
    case cycles
    /// A job keeps its uid when it is renamed.
    case renames
    /// `fill_names`, the local time in templates, and a timer's key and payload in messages.
    case extendedPlaceholders
    /// Numbers beyond 64 bits and lone surrogates in a timer's payload.
    case exactPayloads
    /// The `#!` line of a command is obeyed.
    case shebangs
    /// Under a reverse proxy's path, the session cookie is limited to that path.
    case scopedCookies
    /// Masters admit hosts that present a join token.
    case joinTokens
    /// `sign` and `no_retry` of HTTP tasks.
    case signedRequests
    /// A hook's newer fields, its `Idempotency-Key`, large bodies, and kept refusals.
    case extendedHooks
    /// Parameters of the type `multiline`.
    case multilineParameters
    /// A container's `map_user`, `init`, `shared_memory` and registry password.
    case containerOptions
    /// `keep_failed` of Pod tasks.
    case keptPods
    /// `node_loss: never`.
    case forbiddenRepetition
    /// A scheduled time is recorded as cancelled, and by whom.
    case cancelledTimes
    /// A job lists the future times that must not start again.
    case reopenedTimes
    /// The notifier takes reports of the masters' problems, and of mails that nodes have sent.
    case problemReports
    /// Nodes start nothing and send nothing while the cluster is on hold.
    case clusterHold
    /// Tokens with the role `backup`, which older members take for unknown tokens.
    case backupTokens
    /// Wildcards anywhere, labels, owners and exclusions in policies, silences and windows.
    case jobSelectors
    /// A job's `alerts`, `unless_output`, a directory below `~`, and the scheduled day as a date.
    case extendedJobFields
    /// Secrets in the URL of an HTTP task.
    case secretURLs
    /// Tokens that belong to a user, and users' roles that are limited to an app.
    case personalAccess
    /// SQL tasks that drain an outbox.
    case outboxes
    /// Timers that wait for their turn in a group, and webhooks that start chains.
    case timerGroups

    package var since: Release {
        switch self {
        case .runEvents, .runQuotas, .flows: Release(0, 2, 0)
        case .jsonNames, .extendedQuotas, .attachedFiles, .recreatedTenants, .applySets,
            .storedSecrets, .channelFields, .incidentKinds, .serialChains, .scheduledPauses,
            .timers, .fallbacks, .boundsAndCooldowns, .extendedPatterns, .manualExecutors,
            .containers:
            Release(0, 3, 0)
        case .pauseOwners, .outageGrace, .cycles, .renames, .extendedPlaceholders, .exactPayloads,
            .shebangs, .scopedCookies, .joinTokens, .signedRequests, .extendedHooks,
            .multilineParameters, .containerOptions, .keptPods:
            Release(0, 4, 0)
        case .forbiddenRepetition, .cancelledTimes, .reopenedTimes, .problemReports, .clusterHold,
            .backupTokens, .jobSelectors, .extendedJobFields, .secretURLs, .personalAccess,
            .outboxes, .timerGroups:
            Release(0, 5, 0)
        }
    }

    /// Whether using the feature makes the job list, timers or records unreadable to an old member.
    ///
    /// Such a member would continue with its stale jobs and tokens.
    package var breaksOldMembers: Bool {
        switch self {
        case .storedSecrets, .extendedHooks, .cancelledTimes, .reopenedTimes: true
        case .runEvents, .runQuotas, .flows, .jsonNames, .extendedQuotas, .attachedFiles,
            .recreatedTenants, .applySets, .channelFields, .incidentKinds, .serialChains,
            .scheduledPauses, .timers, .fallbacks, .boundsAndCooldowns, .extendedPatterns,
            .manualExecutors, .containers, .pauseOwners, .outageGrace, .cycles, .renames,
            .extendedPlaceholders, .exactPayloads, .shebangs, .scopedCookies, .joinTokens,
            .signedRequests, .multilineParameters, .containerOptions, .keptPods,
            .forbiddenRepetition, .problemReports, .clusterHold, .backupTokens, .jobSelectors,
            .extendedJobFields, .secretURLs, .personalAccess, .outboxes, .timerGroups:
            false
        }
    }
}

extension [Member] {
    /// The members that must be updated before the cluster can use `feature`.
    ///
    /// Members that advertise no release count as current. Members that are down count only if the
    /// feature would make stored data unreadable to them.
    package func lacking(_ feature: ClusterFeature) -> [Member] {
        filter { member in
            let counts = member.isPresent || feature.breaksOldMembers
            guard member.release != rotaVersion, counts else { return false }
            return Release(member.release).map { $0 < feature.since } ?? false
        }
    }
}

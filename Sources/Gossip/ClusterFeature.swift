// What a cluster can do only once all of its members can.

/// A release of Rota, as members say it.
package struct Release: Comparable, Sendable, CustomStringConvertible {
    private let numbers: [Int]

    /// `nil` for what is no release such as `0.2.0`.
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

/// Something that members of older releases do not do, or could not read.
///
/// It is refused while such a member is there, with the names of those that have to be updated, and
/// works by itself once the last of them has gone.
package enum ClusterFeature: CaseIterable, Sendable {
    /// The store is told what becomes of every run.
    case runEvents
    /// Claims obey a tenant's quotas, and skips may have them as their reason.
    case runQuotas
    /// Edits and messages obey the quotas of channels, users, messages and the like.
    case laterQuotas
    /// Chains, parts, pools, parameters, approvals, and runs that end as skipped.
    case flows
    /// `{{json.NAME}}` in the templates of jobs.
    case jsonNames
    /// The `script` and `files` of shell tasks.
    case attachedFiles
    /// A tenant is shown nothing of a removed one of its name.
    case remadeTenants
    /// Objects name the set of manifests that they were applied with.
    case applySets
    /// The list has objects of the kind `secret`.
    case storedSecrets
    /// A channel's `authorities` and `replicas`, a sender's name, and domains beyond ASCII.
    case channelFields
    /// Policies may name the kinds of trouble that came with the one list.
    case troubleKinds
    /// Chains that have one instant at a time, and the results of all parts of a job.
    case serialChains
    /// Pauses and silences that begin later.
    case plannedQuiet
    /// Timers, webhooks, and the rates of pools.
    case timers
    /// The `fallbacks` of HTTP tasks.
    case fallbacks
    /// `first_day`, `last_day` and `cooldown`.
    case boundsAndCooldowns
    /// `\b` and `*?` in patterns.
    case laterPatterns
    /// Executors that a script has entered, and that need not register.
    case executorsByHand
    /// Tasks of the kinds `container` and `pod`.
    case containers
    /// Pauses are stored with their parts and owners, and eras with whether they keep their delay.
    case pauseOwners
    /// A takeover waits for the `outage_grace` of a run.
    case outageGrace
    /// `every 2 weeks` after the fields of a schedule, and a job's `anchor`.
    case cycles
    /// A job keeps its uid under another name.
    case renames
    /// `fill_names`, the local time in templates, and a timer's key and payload in messages.
    case laterNames
    /// Numbers beyond 64 bits and lone surrogates in a timer's payload.
    case exactPayloads
    /// The `#!` line of a command is obeyed.
    case pastedScripts

    package var since: Release {
        switch self {
        case .runEvents, .runQuotas, .flows: Release(0, 2, 0)
        case .jsonNames, .laterQuotas, .attachedFiles, .remadeTenants, .applySets, .storedSecrets,
            .channelFields, .troubleKinds, .serialChains, .plannedQuiet, .timers, .fallbacks,
            .boundsAndCooldowns, .laterPatterns, .executorsByHand, .containers:
            Release(0, 3, 0)
        case .pauseOwners, .outageGrace, .cycles, .renames, .laterNames, .exactPayloads,
            .pastedScripts:
            Release(0, 4, 0)
        }
    }

    /// Whether an old member cannot read the list at all once the feature is in use.
    ///
    /// Such a member would go on with the jobs and tokens that it knew.
    package var blindsOldMembers: Bool {
        switch self {
        case .storedSecrets: true
        case .runEvents, .runQuotas, .flows, .jsonNames, .laterQuotas, .attachedFiles,
            .remadeTenants, .applySets, .channelFields, .troubleKinds, .serialChains, .plannedQuiet,
            .timers, .fallbacks, .boundsAndCooldowns, .laterPatterns, .executorsByHand, .containers,
            .pauseOwners, .outageGrace, .cycles, .renames, .laterNames, .exactPayloads,
            .pastedScripts:
            false
        }
    }
}

extension [Member] {
    /// Who has to be updated before the cluster can do `feature`.
    ///
    /// Members that say no release count as new ones. Those that are down count only for what
    /// would blind them when they come back.
    package func lacking(_ feature: ClusterFeature) -> [Member] {
        filter { member in
            (member.isPresent || feature.blindsOldMembers)
                && Release(member.release).map { $0 < feature.since } == true
        }
    }
}

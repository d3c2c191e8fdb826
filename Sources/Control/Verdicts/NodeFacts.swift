// What the nodes know that the store does not: their load, and their own errors.

package import Gossip
package import Messages
package import Operations
package import Vocabulary
internal import LockLease

/// The members, with the evidence of why they might not claim a run.
package struct NodeFacts: Sendable {
    /// A run that takes a slot of its node.
    package struct Holder: Sendable {
        let job: ObjectKey
        let isTimer: Bool

        package init(_ run: RunRecord) { (job, isTimer) = (run.name, run.cause.timer != nil) }
    }

    package let members: [Member]
    package var failedChecks: [FailedCheck] = []
    /// The runs that take slots, for the nodes for which they were read.
    package var holders: [NodeName: [Holder]] = [:]
    /// Whether the reader may learn the names of other jobs; an app's token may not.
    package var namesJobs = true
    private let byName: [NodeName: Member]

    package init(_ members: [Member]) {
        self.members = members
        byName = Dictionary(members.map { ($0.name, $0) }) { $1 }
    }

    /// Whether `node` could take another run; a node that reports no load is assumed to.
    func hasSlot(on node: NodeName, forTimer isTimer: Bool) -> Bool {
        guard let load = byName[node]?.load, load.slots > 0 else { return true }
        let timers = holders[node]?.count(where: \.isTimer) ?? Int(load.running)
        return load.running < load.slots
            && (!isTimer || min(timers, Int(load.running)) < TimerUsage.share(of: Int(load.slots)))
    }

    /// Who holds the slots of `node`, as far as `tenant` may know.
    func slots(of node: NodeName, for tenant: String, isTimer: Bool) -> SlotUse {
        let load = byName[node]?.load ?? MemberLoad()
        let isShare = isTimer && load.running < load.slots
        let runs = (holders[node] ?? []).filter { $0.isTimer || !isShare }
        let own = Dictionary(grouping: runs.filter { $0.job.tenant == tenant }, by: \.job.name)
        let largest = own.sorted { ($1.value.count, $0.key) < ($0.value.count, $1.key) }
        let named = largest.prefix(namesJobs ? 3 : 0)
        let rest = largest.dropFirst(named.count).map(\.value.count).reduce(0, +)
        let foreign = runs.count { $0.job.tenant != tenant }
        let others = [(rest, false), (foreign, true)].filter { $0.0 > 0 }
        return SlotUse(
            node: node,
            slots: Int(load.slots),
            timerShare: isShare ? TimerUsage.share(of: Int(load.slots)) : nil,
            holders: named.map { Reasons.waits.slotsOfJob($0.key, $0.value.count) }
                + others.map { Reasons.waits.slotsOfOthers($1, $0) }
        )
    }

    /// The problem that `node` has reported of its work with the store or its disk, if any.
    func lastError(of node: NodeName, for tenant: String) -> Reason? {
        if let check = failedChecks.first(where: { $0.member == node && $0.mayPreventClaims }) {
            // The details of a check are private to the default tenant.
            let seesDetails = tenant == Tenancy.standard && namesJobs
            return seesDetails ? check.reason : Reasons.incidents.checkFails()
        }
        return byName[node]?.failures.first { [.sessionLost, .diskFull].contains($0.kind) }?.reason
    }
}

/// The slots of a node that can take no more runs.
package struct SlotUse: Equatable, Sendable {
    package let node: NodeName
    let slots: Int
    /// The slots that timers may use, if only that limit is reached.
    let timerShare: Int?
    let holders: [Reason]

    var reason: Reason { Reasons.waits.awaitsSlot(node, slots, timerShare, holders) }
}

extension Member {
    /// The member's problems according to gossip.
    package var failures: [(kind: Incident.Kind, reason: Reason)] {
        guard isPresent else {
            let sentence =
                role == .master ? Reasons.incidents.masterFailed : Reasons.incidents.memberFailed
            return state == .failed ? [(.nodeDown, sentence())] : []
        }
        var failures: [(kind: Incident.Kind, reason: Reason)] = []
        if flags[.runnerUnresponsive] {
            failures.append((.runnerSilent, Reasons.ineligibility.nodeRunnerSilent()))
        }
        if flags[.sessionLost] {
            failures.append((.sessionLost, Reasons.incidents.sessionUnrenewed()))
        }
        if flags[.stale] { failures.append((.listDiverged, Reasons.ineligibility.listTooOld())) }
        if flags[.diskFull] { failures.append((.diskFull, Reasons.incidents.diskFull())) }
        if flags[.clockSkewed] { failures.append((.clockOff, Reasons.incidents.clockSkewed())) }
        if flags[.resultsDelayed] { failures.append((.endsLate, Reasons.incidents.endsLate())) }
        return failures
    }
}

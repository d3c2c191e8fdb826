// What the nodes know that the store does not: their load, and their own errors.

package import Gossip
package import Messages
package import Operations
package import Vocabulary

/// The members, with the evidence of why they might not claim a run.
package struct NodeFacts: Sendable {
    /// A run that takes a slot of its node.
    package struct Holder: Sendable {
        let job: ObjectKey
        let isTimer: Bool

        package init(_ run: RunRecord) { (job, isTimer) = (run.name, run.cause.timer != nil) }
    }

    /// The most jobs that are named as the holders of slots.
    private static let namedHolders = 3

    package let members: [Member]
    package var failedChecks: [FailedCheck] = []
    /// The runs that take slots, for the nodes for which they were read.
    package var holders: [NodeName: [Holder]] = [:]
    /// The runs in the workers of each app, at the nodes for which they were read.
    package var workerRuns: [AppName: [Holder]] = [:]
    /// Whether the reader may learn the names of other jobs; an app's token may not.
    package var namesJobs = true
    /// Whether several tenants have jobs, and so leave slots to each other.
    package var hasSeveralTenants = true
    /// The reason of the cluster's hold, during which no node claims anything.
    package var holdReason: String?
    private let byName: [NodeName: Member]

    package init(_ members: [Member]) {
        self.members = members
        byName = Dictionary(members.map { ($0.name, $0) }) { $1 }
    }

    /// Whether `node` could take another run of `job`; a node that reports no load is assumed to.
    ///
    /// Until the node's ``holders`` are known, all of its runs count as those of `job`.
    func hasSlot(on node: NodeName, for job: ObjectKey, isTimer: Bool) -> Bool {
        guard let load = byName[node]?.load, load.slots > 0 else { return true }
        let (running, slots) = (Int(load.running), Int(load.slots))
        // Slow calls are among the holders, although they have given their slots back.
        func count(where isCounted: (Holder) -> Bool) -> Int {
            min(running, holders[node]?.count(where: isCounted) ?? running)
        }
        func hasRoom(of free: Int, among isCounted: (Holder) -> Bool) -> Bool {
            let held = Occupancy.Count(
                own: count { isCounted($0) && $0.job == job },
                ofTenant: count { isCounted($0) && $0.job.tenant == job.tenant }
            )
            let rule = FairShare.runs(amongTenants: hasSeveralTenants, amongJobs: true)
            return rule.room(holding: held, free: free).count > 0
        }
        let forTimers = FairShare.forTimers(of: slots) - count(where: \.isTimer)
        return hasRoom(of: slots - running) { _ in true }
            && (!isTimer || hasRoom(of: forTimers, among: \.isTimer))
    }

    /// Who holds the slots of `node`, as far as `tenant` may know.
    func slots(of node: NodeName, for tenant: String, isTimer: Bool) -> SlotUse {
        let load = byName[node]?.load ?? MemberLoad()
        let hasFreeSlot = load.running < load.slots
        let describesTimerShare = isTimer && hasFreeSlot
        let forTimers = FairShare.forTimers(of: Int(load.slots))
        let runs = (holders[node] ?? []).filter { $0.isTimer || !describesTimerShare }
        let isTimerShareFull = isTimer && min(runs.count, Int(load.running)) >= forTimers
        return SlotUse(
            node: node,
            slots: Int(load.slots),
            timerShare: describesTimerShare ? forTimers : nil,
            hasReserve: hasFreeSlot && !isTimerShareFull,
            holders: summary(of: runs, for: tenant)
        )
    }

    func holders(ofWorkersOf app: AppName) -> [Reason] {
        summary(of: workerRuns[app] ?? [], for: app.tenant)
    }

    /// Counts `runs` for each of the tenant's busiest jobs, its other jobs, and other tenants.
    private func summary(of runs: [Holder], for tenant: String) -> [Reason] {
        let own = Dictionary(grouping: runs.filter { $0.job.tenant == tenant }, by: \.job.name)
        let largest = own.sorted { ($1.value.count, $0.key) < ($0.value.count, $1.key) }
        let named = largest.prefix(namesJobs ? Self.namedHolders : 0)
        let rest = largest.dropFirst(named.count).map(\.value.count).reduce(0, +)
        let foreign = runs.count { $0.job.tenant != tenant }
        let others = [(isForeign: false, runs: rest), (isForeign: true, runs: foreign)]
            .filter { $0.runs > 0 }
        return named.map { Reasons.waits.slotsOfJob($0.key, $0.value.count) }
            + others.map { Reasons.waits.slotsOfOthers($0.isForeign, $0.runs) }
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
    /// The slots that timers may use, if the node has others that are free.
    let timerShare: Int?
    /// Whether some are free, but kept for other jobs or tenants.
    let hasReserve: Bool
    let holders: [Reason]

    var reason: Reason {
        let sentence = hasReserve ? Reasons.waits.awaitsShare : Reasons.waits.awaitsSlot
        return sentence(node, slots, timerShare, holders)
    }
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

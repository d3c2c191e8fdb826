// Reads the facts from which waiting work is diagnosed.

package import Gossip
package import JobList
package import LockLease
package import Vocabulary
internal import Manifests
internal import Operations

/// Builds ``JobWaits`` from one dry run of the store, and decides nothing itself.
package struct WaitReader {
    private let store: any LeaseStore
    private let replica: Replica
    private var nodes: NodeFacts

    /// Creates a reader; without `namesJobs`, a diagnosis names no other job.
    package init(store: any LeaseStore, replica: Replica, members: [Member], namesJobs: Bool = true)
    {
        self.store = store
        self.replica = replica
        nodes = modified(NodeFacts(members)) { $0.namesJobs = namesJobs }
    }

    /// The facts about those of `jobs` that exist and can be read.
    package func waits(of jobs: some Sequence<UID>) async throws -> [UID: JobWaits] {
        var known: [UID: (name: ObjectKey, job: Job)] = [:]
        for uid in Set(jobs) {
            guard let record = try await replica.object(uid: uid), !record.isDeleted,
                let job = record.validJob
            else { continue }
            known[uid] = (record.key, job)
        }
        return try await waits(of: known)
    }

    /// The facts about `job`, which need not have reached this member's copy of the job list.
    package func waits(of record: ObjectRecord, _ job: Job) async throws -> JobWaits? {
        try await waits(of: [record.uid: (record.key, job)])[record.uid]
    }

    /// The facts about those of `jobs` that the store has.
    package func waits(
        of jobs: [UID: (name: ObjectKey, job: Job)]
    ) async throws -> [UID: JobWaits] {
        guard !jobs.isEmpty else { return [:] }
        let timed = jobs.filter { $1.job.spec.timers != nil }
        let query = ClaimQuery(jobs: Set(jobs.keys), timers: Set(timed.keys))
        let dryRun = try await store.dryRunClaims(query)
        var nodes = nodes
        nodes.holdReason = try await replica.hold()?.reason
        let present = Set(nodes.members.filter(\.isPresent).map(\.name))
        let now = dryRun.clock
        nodes.failedChecks = try await store.healthReports(present: present, at: now).checks
        let all = dryRun.jobs.compactMap { uid, answer in
            jobs[uid].map {
                JobWaits(of: $0.name, uid: uid, $0.job, store: answer, nodes: nodes, at: now)
            }
        }
        if case let full = Set(all.flatMap(\.fullNodes)), !full.isEmpty {
            try await readHolders(on: full, into: &nodes)
            nodes.hasSeveralTenants = try await hasSeveralTenants()
        }
        let completed = all.map { waits in (waits.uid, modified(waits) { $0.nodes = nodes }) }
        return Dictionary(completed) { $1 }
    }

    private func hasSeveralTenants() async throws -> Bool {
        func firstJob(after key: ObjectKey?) async throws -> ObjectKey? {
            try await replica.records(kind: .job, tenant: nil, after: key, limit: 1).first?.key
        }
        guard let first = try await firstJob(after: nil) else { return false }
        // The highest code point sorts after every job name in that tenant.
        let end = ObjectKey(tenant: first.tenant, kind: .job, name: "\u{10FFFF}")
        return try await firstJob(after: end) != nil
    }

    /// Adds the runs that take slots of `nodes`, or of their workers, to `facts`.
    private func readHolders(on nodes: Set<NodeName>, into facts: inout NodeFacts) async throws {
        var runs = try await store.openTimerRuns(in: nil).filter { nodes.contains($0.node) }
        for node in nodes { runs += try await store.openRuns { $0.node = node } }
        for (job, runs) in Dictionary(grouping: runs, by: \.key.job) {
            let task = try await replica.jobSpec(of: job)?.task
            for run in runs {
                if let task, let need = WorkerRequirement(of: task, in: run.name.tenant) {
                    facts.workerRuns[need.app, default: []].append(NodeFacts.Holder(run))
                } else if task?.kind != .approval {
                    facts.holders[run.node, default: []].append(NodeFacts.Holder(run))
                }
            }
        }
    }
}

extension JobWaits {
    /// The nodes of which a diagnosis of this job has to know who holds their slots.
    fileprivate var fullNodes: [NodeName] {
        let other: Diagnosis.Work =
            job.spec.timers == nil ? .scheduledTime(now) : .timers(since: now)
        let lacksSlot = ([other] + store.starts.map { .start($0.pendingStart) }).contains {
            switch diagnosis(of: $0).obstacle {
            case .busySlots, .busyWorkers: true
            default: false
            }
        }
        return lacksSlot ? placement.eligible : []
    }
}

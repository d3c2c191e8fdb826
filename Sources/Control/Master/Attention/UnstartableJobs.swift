// Jobs that are due and that no node may run.

internal import API
internal import JobIndex
internal import Verdicts
internal import Membership
internal import JobList
internal import CronEval
internal import Gossip
internal import LockLease
internal import MemberAPI
internal import Messages
internal import Operations
internal import Vocabulary

/// Finds due jobs that none of the current nodes can start.
struct UnstartableJobs: Sendable {
    /// The maximum number of jobs without a node that are examined.
    private static let scanLimit = 1_000

    let master: MasterContext
    let tenant: String

    /// Returns an incident entry for each such job, and whether `scanLimit` cut the search short.
    func find() async throws(Problem) -> (entries: [CurrentIncidents.Entry], hasMore: Bool) {
        let members = master.members
        let nodes = members.aliveNodes.map { Candidate($0) }
        let names = await master.upcoming.unschedulable(of: tenant, on: nodes, among: members)
        guard !names.isEmpty else { return ([], false) }
        let listed = await master.listedMembers()
        let now = master.clock.now
        var records: [ObjectRecord] = []
        for name in names.prefix(Self.scanLimit) {
            let key = ObjectKey(tenant: tenant, kind: .job, name: name)
            guard let record = try await master.replica.object(key), !record.isDeleted else {
                continue
            }
            records.append(record)
        }
        let uids = records.map(\.uid)
        let (handledThrough, pendingStarts) = try await master.withStore { store in
            (try await store.cursors(of: uids), try await store.dueTriggers(perJob: 1))
        }
        var entries: [CurrentIncidents.Entry] = []
        for record in records {
            guard let job = ifValid({ try Editor.decode(record) }) else { continue }
            var due = pendingStarts.filter { $0.key.job == record.uid }.map(\.key.scheduledTime)
            if job.pause(at: now) == nil, let lastHandled = handledThrough[record.uid],
                let next = try await master.schedules.schedule(of: record, job)?.next(
                    after: lastHandled
                ), next <= now
            {
                due.append(next)
            }
            guard let since = due.min() else { continue }
            let reason = Placement(of: record, job, among: listed).ineligibleSummary
            let name = record.key.name
            let what = Reasons.health.jobUnschedulable(since, reason)
            var view = AttentionView(
                .homeless,
                job: name,
                what,
                hint: "rota why \(name) --at \(since)"
            )
            view.scheduledTime = since
            view.ineligibility = reason?.text ?? ""
            var entry = CurrentIncidents.Entry(.init(.noNode, name, in: tenant), view, since: since)
            entry.ineligibility = reason
            entries.append(entry)
        }
        return (entries, names.count > Self.scanLimit)
    }
}

// Reads the unfinished work for which a job or its chain may be waiting.

internal import LockLease
internal import MemberAPI
internal import Operations
internal import Verdicts
internal import Vocabulary

extension MasterContext {
    /// The most open runs or skips that are read of one job.
    private static let jobWorkLimit = 100

    func runsInProgress(of job: UID) async throws -> [RunRecord] {
        try await runs(of: job, states: [.open], limit: Self.jobWorkLimit)
    }

    /// The state of the chain that begins with `first`, or `nil` if no job follows it.
    ///
    /// `timeline` and `cursor` are those of `first`. Jobs that `caller` may not see are left out.
    func chainState(
        from first: (record: ObjectRecord, job: Job),
        along timeline: JobTimeline,
        cursor: Instant?,
        as caller: Caller
    ) async throws -> ChainState? {
        let steps = try await chainSteps(from: first)
        guard steps.count > 1 else { return nil }
        let now = clock.now
        let visible = steps.filter { caller.filter.admits($0.name) }
        var chain = ChainState(cursor: cursor ?? first.record.createdAt)
        let isDue = (timeline.next(after: chain.cursor) ?? .endOfTime) <= now
        for var step in visible {
            let (uid, isFirst) = (step.uid, step.uid == first.record.uid)
            step.waiting = try await store.pendingStarts(of: uid)
            if !step.waiting.isEmpty || isFirst || step.job.isPaused(at: now) {
                step.skips = try await store.newestSkips(
                    of: uid,
                    through: now,
                    limit: Self.jobWorkLimit
                )
            }
            chain.steps.append(step)
        }
        let waiting = chain.steps.filter {
            !$0.waiting.isEmpty || $0.uid == first.record.uid && isDue
        }
        let waits = try await waitReader(for: caller).waits(of: waiting.map(\.uid))
        for index in chain.steps.indices {
            chain.steps[index].waits = waits[chain.steps[index].uid]
        }
        // Runs are read last, so that a start which is claimed meanwhile is not left out.
        let recent = try await store.recentRuns(of: visible.map(\.uid), count: 1)
        chain.addOpenRuns(among: recent)
        return chain
    }

    /// The jobs of the chain according to the replica; there are at most `JobGraph.limit`.
    private func chainSteps(
        from first: (record: ObjectRecord, job: Job)
    ) async throws -> [ChainState.Step] {
        var steps = [ChainState.Step(first.record.key.name, uid: first.record.uid, first.job)]
        var (names, seen) = (first.job.links.followers.keys.sorted()[...], Set<String>())
        while let name = names.popFirst() {
            let key = ObjectKey(tenant: first.record.key.tenant, kind: .job, name: name)
            guard seen.insert(name).inserted, let record = try await replica.object(key),
                let job = record.validJob, job.spec.isFollower
            else { continue }
            steps.append(ChainState.Step(name, uid: record.uid, job))
            names += job.links.followers.keys.sorted()
        }
        return steps
    }
}

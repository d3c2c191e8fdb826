// Runs in Kubernetes Pods, which keep going when the Rota node that watches them dies.
//
// One run is open for as long as the Pod is running, so overlap, pools, quotas, chains and kills
// are unaffected by a change of node.

internal import Vocabulary

extension StoreModel {
    /// Keeps `run` open for another node if only its node is gone; returns whether it did.
    mutating func releasePod(of run: StoredRun, _ end: Completion) -> Bool {
        guard run.record.outlivesNode, end.state == .lost || end.state == .returned,
            !end.hasNoPod
        else { return false }
        runs[run.record.id]?.record.session = .unowned
        runs[run.record.id]?.record.values.pod?.unwatchedSince = now
        return true
    }

    /// Closes `run` as lost, when its Pod was never seen to finish.
    mutating func abandon(_ run: StoredRun, on machine: String?) {
        let gone = RunEnding(Reasons.endings.podGone(), unconfirmedEnd: .serverSilent)
            .adding(note: machine.map { Reasons.endings.podMachine($0) })
        var end = Completion(closing: run, as: .lost, gone.adding(note: gone.unconfirmedEnd?.note))
        end.hasNoPod = true
        _ = close(run, end)
    }

    /// Moves the Pod, start time and kill order of `former` to a new run, exempt from all limits.
    ///
    /// If `session` has ended meanwhile, the cleanup of its runs releases the Pod again.
    mutating func adopt(
        _ former: StoredRun,
        as id: RunID,
        by node: NodeName,
        _ session: SessionID
    ) {
        let key = former.record.key
        guard let fence = jobs[key.job]?.cursor.issueFence() else { return }
        jobs[key.job]?.cursor.open -= 1  // `issueFence` counted a run, but this replaces `former`.
        var next = former.record
        next.id = id
        next.key = key.nextAttempt
        if !next.cause.isShard { next.cause = .nodeLoss(of: former.record.id) }
        next.fence = fence
        next.node = node
        next.session = session
        next.values.pod?.unwatchedSince = nil
        next.kill = former.record.kill.map {
            KillOrder(run: id, author: $0.author, grace: $0.grace, requestedAt: $0.requestedAt)
        }
        recordAttempt(next.key)
        var closed = former
        closed.record.values.pod?.successor = id
        let ending = RunEnding(Reasons.endings.podTakenOver(id, node))
        record(Completion(closing: closed, as: .returned, ending), of: closed)
        amend(endOf: former.record.id, to: .attempt)
        runs[id] = StoredRun(record: next, lineage: former.lineage)
        openRuns.insert(id)
        emit(.claimed(next))
    }
}

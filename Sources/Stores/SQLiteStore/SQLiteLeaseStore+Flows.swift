// Flows (jobs with chains, shards, pools or parameters) in the embedded store.

package import LockLease
internal import SQLite
internal import Vocabulary

extension SQLiteLeaseStore {
    package func applyFlowOrder(
        _ order: FlowOrder,
        posting writes: [LedgerWrite]
    ) throws(StoreError) -> FlowOutcome {
        try transact(posting: writes, call: { model, now in model.applyFlowOrder(order, at: now) })
    }
}

extension StoreFile {
    /// Loads `facts`, the data that a decision turned out to lack, so that it can be retried.
    func load(
        _ facts: Set<FlowDataKey>,
        startsWhere isOfJob: String = "uid=?",
        into model: inout StoreModel
    ) throws {
        for key in facts.ledgerKeys { model.ledger[key] = try ledger(key) }
        for job in facts.jobs(besides: model) { try load(job: job, into: &model) }
        for job in facts.jobsWithWork {
            try loadStarts(where: isOfJob, [.text(job.text)], into: &model)
            guard model.jobs[job]?.cursor.open != 0 else { continue }
            // The unary + keeps SQLite from using an index on uid, which also has the ended runs.
            let open =
                "id IN (SELECT id FROM run INDEXED BY run_open WHERE state='open') AND +uid=?"
            try loadRuns(where: open, [.text(job.text)], into: &model)
        }
        for key in facts.historyKeys {
            let values: [SQLValue] = [.text(key.job.text), .instant(key.scheduledTime)]
            try loadRuns(where: "uid=? AND instant=?", values, into: &model)
        }
        model.facts?.add(facts)
    }
}

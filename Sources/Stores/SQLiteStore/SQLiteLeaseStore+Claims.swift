// Claims in the embedded store.

package import LockLease
internal import SQLite
package import Vocabulary

extension SQLiteLeaseStore {
    package func claim(
        _ session: SessionID,
        id: RequestID,
        items: [ClaimItem]
    ) throws(StoreError) -> [ClaimOutcome] {
        try transact(items: items) { file, model, _ in
            try file.load(session: session, into: &model)
            guard model.isLive(session) == true else { return }
            try file.load(items, into: &model)
            try file.loadQuotas(into: &model)
            // Only an item that is no longer claimable can have been won by an earlier attempt.
            guard items.contains(where: { !model.isStillClaimable($0) }) else { return }
            if let kept = try file.outcomes(of: id, by: session, items, model) {
                model.requests[id] = .claim(kept)
            }
        } call: { model, now throws(StoreError) in
            try model.claim(session, id: id, items: items, at: now)
        }
    }

    package func dryRunClaims(_ query: ClaimQuery) throws(StoreError) -> ClaimDryRun {
        try read { file in
            var model = StoreModel.slice(tolerance: settings.tolerance, requestMemory: .zero)
            let first = ClaimQuery.firstStarts(where: "uid=?")
            for job in query.jobs {
                try file.load(job: job, into: &model)
                try file.loadStarts(where: first, [.text(job.text)], into: &model)
            }
            try file.loadQuotas(into: &model)
            let now = settings.clock()
            while true {
                // Each trial reports the rows that it lacked; they are loaded for the next one.
                var trial = model
                let result = trial.dryRunClaims(query, at: now)
                guard let missing = trial.facts?.missing, !missing.isEmpty else { return result }
                try file.load(missing, startsWhere: first, into: &model)
            }
        }
    }

    package func cursors(of jobs: [UID]) throws(StoreError) -> [UID: Instant] {
        try read { file in
            var cursors: [UID: Instant] = [:]
            for job in jobs {
                cursors[job] = try file.first(
                    "SELECT at FROM cursor WHERE uid=? AND deleted_at IS NULL",
                    [.text(job.text)]
                ) { $0.instant(0) }
            }
            return cursors
        }
    }
}

extension StoreFile {
    /// Returns the original outcomes if this is a retry of a claim that won something.
    fileprivate func outcomes(
        of id: RequestID,
        by session: SessionID,
        _ items: [ClaimItem],
        _ model: StoreModel
    ) throws(StoreError) -> [ClaimOutcome]? {
        var runs: [RunID: StoredRun] = [:]
        for run in items.flatMap(\.runIDs) { runs[run] = try storedRun(run) }
        if var kept = try recordedOutcome(id) {
            return try kept.outcomes(of: items, id: id, runs: runs)
        }
        var digests: [RunID: Digest] = [:]
        for (id, run) in runs { digests[id] = try digest(of: run.record, model) }
        return items.outcomes(of: runs, by: session, digests)
    }

    /// The digest of the definition that `run` was claimed with, or `nil` if no longer known.
    private func digest(of run: RunRecord, _ model: StoreModel) throws(StoreError) -> Digest? {
        if let known = model.digest(of: run) { return known }
        return try first(
            "SELECT digest FROM change WHERE sequence=? AND uid=? ORDER BY ordinal DESC",
            [.sequence(run.revision), .text(run.key.job.text)]
        ) { row in row.decoded { $0.digest($1) } } ?? nil
    }

    /// Loads the jobs of `items`, and the pending starts and runs that their overlap policies need.
    fileprivate func load(_ items: [ClaimItem], into model: inout StoreModel) throws {
        model.jobs.reserveCapacity(items.count)
        for item in items {
            let isNew = model.jobs[item.job] == nil
            guard let job = try load(job: item.job, into: &model) else { continue }
            for key in item.calendarNames(in: job.name.tenant) where model.objects[key] == nil {
                model.objects[key] = try object(key)
            }
            if let id = item.pendingStart, let waiting = try pending(id) { model.add(waiting) }
            if isNew { try loadOverlapState(job, into: &model) }
        }
    }

    private func loadOverlapState(_ job: JobCursor, into model: inout StoreModel) throws {
        let uid: [SQLValue] = [.text(job.uid.text)]
        switch job.policy.overlap {
        case .forbid, .allow: break
        case .queue:
            try loadStarts(where: "uid=? AND cause='queued'", uid, into: &model)
        case .replace:
            try loadStarts(where: "uid=? AND cause='replacement'", uid, into: &model)
            try loadOpenRuns(of: job, into: &model)
        }
    }
}

// The invariants that must hold at every moment, tracked independently of the store.

internal import StoreFixtures
internal import LockLease
internal import Manifests
internal import Vocabulary

/// Checks each call once the store has decided it, and each start.
///
/// Codes such as I12 name the invariants in `contributing/simulation.md`. Times of type `Int64`
/// are true times in milliseconds.
struct Inspector {
    /// A claimed run, as it was when it was claimed.
    struct Claimed {
        let record: RunRecord
        let digest: Digest
        let at: Int64
        var state = RunState.open
        var closedAt: Int64?
        /// Whether another node has closed it, so that its own node's report may still change it.
        var isTakenOver = false
        /// A rolled-back store knows nothing of it.
        var isForgotten = false
    }

    /// One committed state of a job.
    struct Edit {
        let revision: Revision
        let key: ObjectKey
        /// `nil`: deleted.
        let job: Job?
        let digest: Digest
        let createdAt: Instant
        /// The time that the editor gave it; the store's if they gave none.
        var declaredAt: Instant
        let committedAt: Int64
        /// When the editor looked at their clock, in true time.
        var begunAt: Int64
        /// The store's clock then.
        let storeClock: Instant
        /// When the edit was acknowledged.
        var acknowledgedAt: Int64?
        var isAcknowledged: Bool { acknowledgedAt != nil }
        var isForgotten = false
        /// Whether the job's eras were full while its cursor was still before the end of the
        /// oldest, so that a schedule which it still needed may have been dropped.
        let hasForgottenEra: Bool
    }

    /// A cursor has moved `to` a scheduled time, `at` a true time.
    struct Move {
        let to: Instant
        let at: Int64
    }

    private(set) var claimed: [RunID: Claimed] = [:]
    private var runsOfKeys: [RunKey: RunID] = [:]
    private var startsOfKeys: [RunKey: RunID] = [:]
    /// The number of starts of each scheduled time and shard, over all of its attempts.
    private var startsOfInstants: [RunKey: Int] = [:]
    private var startedRuns: Set<RunID> = []
    private(set) var edits: [UID: [Edit]] = [:]
    private(set) var moves: [UID: [Move]] = [:]
    private(set) var manual: Set<RunKey> = []
    /// When each request that has won something was decided.
    private var wonRequests: [RequestID: Int64] = [:]
    private var fences: [UID: FencingToken] = [:]
    private var cursors: [UID: Instant] = [:]
    private var openCounts: [UID: Int] = [:]
    private var sessionsByNode: [String: SessionID] = [:]
    private var issuedSessions: Set<SessionID> = []
    /// When each session was renewed, the last few times.
    private var beats: [SessionID: [Int64]] = [:]
    private(set) var endedByOperator: Set<SessionID> = []
    private(set) var acceptedAt: [Int64] = []

    func lastFence(of job: UID) -> FencingToken? { fences[job] }
    func revision(of job: UID) -> Revision? { edits[job]?.last?.revision }

    private func current(_ job: UID) -> Edit? { edits[job]?.last }

    private func report(_ invariant: String, _ subject: String, _ text: String, _ world: World) {
        world.logLine("\(invariant): \(subject): \(text)")
        world.evidence.report(invariant, at: world.now, subject, text)
    }

    // MARK: Sessions (I12)

    mutating func opened(_ session: SessionID, _ node: NodeName, _ world: World) {
        if !issuedSessions.insert(session).inserted {
            report("I12", node.text, "\(session) was given out before", world)
        }
        if let other = sessionsByNode[node.text], world.store.model.isLive(other), other != session
        {
            report("I12", node.text, "\(session) beside \(other)", world)
        }
        sessionsByNode[node.text] = session
        beats[session] = [world.now]
    }

    mutating func renewed(_ session: SessionID, _ world: World) {
        world.evidence.renewals += 1
        beats[session] = (beats[session] ?? []).suffix(20) + [world.now]
    }

    /// Checks that the session was silent for 1.2 terms, as measured by the fastest clock.
    mutating func expired(_ session: SessionID, observed beat: Beat, _ world: World) {
        let silence = world.now - (beats[session]?.last ?? 0)
        // On that clock, 1.2 terms take more than 0.8 times as long in true time; 50 ms are a
        // margin. A session whose process is known to be gone may be expired at once.
        let shortestSilence = world.setup.term * 12 / 10 * 8 / 10 - 50
        let isGone = world.store.model.sessions.first { $0.id == session }?.isGone == true
        if silence < shortestSilence, !isGone {
            report("I12", "\(session)", "declared dead \(silence) ms after it was renewed", world)
        }
    }

    /// Records the runs that the store has closed as lost because their node closed `session`.
    mutating func ended(_ session: SessionID, _ world: World) {
        for (run, claim) in claimed where claim.record.session == session && claim.state.isOpen {
            if let record = world.store.model.run(run), record.state == .lost {
                lost([record], world)
            }
        }
    }

    // MARK: Edits (I8)

    mutating func committed(_ batch: ChangeBatch, _ world: World) {
        for record in batch.records where record.key.kind == .job {
            // The same commit again changes nothing.
            if edits[record.uid]?.contains(where: { $0.revision == record.revision }) == true {
                continue
            }
            let job = record.isDeleted ? nil : world.job(of: record)
            let cursor = world.store.model.cursor(of: record.uid) ?? record.createdAt
            let isFull = job.map { $0.eras.count >= JobSpec.eraLimit } ?? false
            if let last = edits[record.uid]?.last, record.revision <= last.revision {
                report("I8", record.key.name, "\(record.revision) after \(last.revision)", world)
            }
            edits[record.uid, default: []].append(
                Edit(
                    revision: record.revision,
                    key: record.key,
                    job: job,
                    digest: record.digest,
                    createdAt: record.createdAt,
                    declaredAt: record.updatedAt,
                    committedAt: world.now,
                    begunAt: world.now,
                    storeClock: world.storeClock,
                    hasForgottenEra: isFull && (job?.eras.first.map { cursor < $0.until } ?? false)
                )
            )
            cursors[record.uid] = cursors[record.uid] ?? cursor
        }
    }

    /// Records that the edit was acknowledged.
    mutating func acknowledged(_ uid: UID, _ revision: Revision, at time: Int64) {
        guard let place = edits[uid]?.lastIndex(where: { $0.revision == revision }) else { return }
        // The same commit again was acknowledged before.
        guard edits[uid]?[place].isAcknowledged == false else { return }
        edits[uid]?[place].acknowledgedAt = time
    }

    /// Records the time from which the editor meant an edit to apply, and when they began it.
    mutating func declared(
        _ uid: UID,
        _ revision: Revision,
        from instant: Instant,
        begunAt time: Int64?
    ) {
        guard let place = edits[uid]?.lastIndex(where: { $0.revision == revision }) else { return }
        edits[uid]?[place].declaredAt = instant
        if let time { edits[uid]?[place].begunAt = time }
    }

    mutating func triggered(_ pendingStart: PendingStart) { manual.insert(pendingStart.key) }

    // MARK: Claims (I1, I5, I8, I9, I10, I13, I14)

    mutating func claimed(
        _ items: [ClaimItem],
        _ outcomes: [ClaimOutcome],
        by session: SessionID,
        as id: RequestID,
        from sender: Int,
        _ world: World
    ) {
        let isOfInstants = items.contains(where: \.isOfInstants)
        if isOfInstants { world.evidence.claims += 1 } else { world.evidence.startClaims += 1 }
        // The same claim again has the same answer and changes nothing.
        guard wonRequests[id] == nil else { return }
        var hasWon = false
        for (item, outcome) in zip(items, outcomes) {
            guard case .won(let grants) = outcome else { continue }
            hasWon = true
            check(item, grants, world)
            for grant in grants { take(grant, under: item, from: session, world) }
        }
        guard hasWon else { return }
        if isOfInstants { world.evidence.wonClaims += 1 }
        wonRequests[id] = world.now
        if !world.store.model.isLive(session) {
            report("I2", "\(session)", "a dead session has claimed", world)
        }
        // A node must not claim from a store that has fewer writes than it once reported.
        let told = world.nodes[sender].highestWriteCount
        let head = world.store.model.identity(at: world.storeClock)
        if told.epoch == head.head.revision.epoch, told.writes > head.writes {
            let text =
                "claims at write \(head.writes) of a store that had told it of \(told.writes)"
            report("I14", world.nodes[sender].name.text, text, world)
        }
    }

    private mutating func check(_ item: ClaimItem, _ grants: [Grant], _ world: World) {
        guard let edit = current(item.job) else { return }
        let name = edit.key.name
        if item.revision != edit.revision {
            report("I8", name, "claimed under \(item.revision), now \(edit.revision)", world)
        }
        guard case .scheduledTimes(let from, let to, let runs, _) = item.subject else { return }
        let before = cursors[item.job] ?? from
        let after = world.store.model.cursor(of: item.job) ?? to
        if from != before { report("I10", name, "claimed from \(from), not \(before)", world) }
        if after < before { report("I10", name, "cursor from \(before) to \(after)", world) }
        cursors[item.job] = after
        moves[item.job, default: []].append(Move(to: after, at: world.now))
        // The store accepts claims up to 500 ms ahead of its clock.
        if to > world.storeClock.advanced(by: .milliseconds(500)) {
            report("I13", name, "\(to) was claimed at \(world.storeClock)", world)
        }
        let catchUps = runs.count { $0.cause == .catchUp }
        let isLegal =
            switch edit.job?.spec.misfire {
            case .latest?: catchUps <= 1
            case .skip?: catchUps == 0
            case .all(let limit)?: catchUps <= limit
            case nil: false
            }
        if !isLegal { report("I17", name, "\(catchUps) runs to catch up", world) }
    }

    /// Records a granted run, and checks its fence, its key and the limits of its job and pool.
    private mutating func take(
        _ grant: Grant,
        under item: ClaimItem,
        from session: SessionID,
        _ world: World
    ) {
        guard let record = world.store.model.run(grant.run), let edit = current(item.job) else {
            return report("I2", "\(grant.run)", "granted without a record", world)
        }
        let name = edit.key.name
        if let last = fences[item.job], grant.fence <= last {
            report("I5", name, "\(grant.fence) after \(last)", world)
        }
        fences[item.job] = grant.fence
        if let other = runsOfKeys[grant.key] {
            report("I1", name, "\(grant.key) is claimed as \(other) and \(grant.run)", world)
        }
        runsOfKeys[grant.key] = grant.run
        openCounts[item.job, default: 0] += 1
        let capacity =
            switch edit.job?.spec.overlap {
            case .allow(let limit)?: limit ?? .max
            case .forbid?, .queue?, .replace?: 1
            case nil: 0
            }
        if edit.job?.spec.flow.pool != nil, world.poolUse > World.poolLimit {
            report("F4", name, "its pool has \(world.poolUse) runs", world)
        }
        if openCounts[item.job, default: 0] > capacity, !grant.cause.isShard {
            report(
                "I9",
                name,
                "\(openCounts[item.job, default: 0]) open runs of \(capacity)",
                world
            )
        }
        claimed[grant.run] = Claimed(record: record, digest: edit.digest, at: world.now)
    }

    // MARK: Ends (I6, I22, I23)

    mutating func finished(
        _ completions: [Completion],
        _ outcomes: [FinishOutcome],
        _ world: World
    ) {
        world.evidence.finishes += 1
        for (completion, outcome) in zip(completions, outcomes) {
            if outcome == .stale(.lost), completion.state.isSuccessful {
                checkLate(completion, world)
            }
            guard case .recorded = outcome, let claim = claimed[completion.run] else { continue }
            let name = claim.record.name.name
            if completion.fence != claim.record.fence {
                report("I6", name, "finished under \(completion.fence)", world)
            }
            guard claim.state.isOpen else {
                // Only a run that was taken over as lost may change, to its own node's report.
                if claim.isTakenOver, claim.state == .lost {
                    claimed[completion.run]?.state = completion.state
                } else if claim.state != completion.state {
                    let text = "\(completion.run) was \(claim.state), is \(completion.state)"
                    report("I6", name, text, world)
                }
                continue
            }
            checkGivenBack(completion, outcome, claim.record, world)
            close(completion.run, completion.state, world)
        }
    }

    /// A success that is reported after a takeover is recorded, and is not repeated afterwards.
    private func checkLate(_ success: Completion, _ world: World) {
        // Runs that were closed by the acceptance of a restored store are exempt.
        guard let run = world.store.model.run(success.run), run.ending.reason != StoreHistory.reason
        else { return }
        let isRepeated = world.store.model.waiting.contains { $0.cause == .nodeLoss(of: run.id) }
        guard isRepeated || run.ending.unconfirmedEnd != nil else { return }
        report("I23", run.name.name, "the late success of \(run.key) was thrown away", world)
    }

    /// A node gives back the runs that it has not begun, and no others.
    private func checkGivenBack(
        _ completion: Completion,
        _ outcome: FinishOutcome,
        _ run: RunRecord,
        _ world: World
    ) {
        let hasBegun = startedRuns.contains(run.id)
        let spec = edits[run.key.job]?.first { $0.revision == run.revision }?.job?.spec
        let wantsNoLateStart =
            spec?.storeLoss == .skip && run.cause == .schedule
        // Nobody else can run a shard that belongs to one node.
        if completion.state == .lost, !hasBegun, run.cause != .shard(on: run.node) {
            report("I22", run.name.name, "\(run.key) never began, and was dropped", world)
        }
        guard completion.state == .returned else { return }
        if hasBegun { report("I22", run.name.name, "\(run.key) began, and was given back", world) }
        let isWanted =
            current(run.key.job)?.job != nil && world.store.model.run(run.id)?.kill == nil
        // A returned run needs a new start, unless it was deleted or killed, or skips late starts.
        if isWanted, !wantsNoLateStart, outcome == .recorded(retry: nil) {
            report("I22", run.name.name, "\(run.key) was given back to nobody", world)
        }
    }

    mutating func lost(_ records: [RunRecord], _ world: World) {
        for record in records {
            close(record.id, .lost, world)
            claimed[record.id]?.isTakenOver = true
        }
    }

    /// Records that a run was closed by an order, and not by a report of its node.
    mutating func answered(_ run: RunID, as state: RunState, _ world: World) {
        close(run, state, world)
    }

    private mutating func close(_ run: RunID, _ state: RunState, _ world: World) {
        guard let claim = claimed[run], claim.state.isOpen else { return }
        claimed[run]?.state = state
        claimed[run]?.closedAt = world.now
        openCounts[claim.record.key.job, default: 0] -= 1
    }

    // MARK: Starts (I2, I3, I4, I7, I13, I15)

    mutating func started(_ start: Evidence.Start, on node: SimulatedNode, _ world: World) {
        let key = start.key
        guard let claim = claimed[start.run], claim.record.fence == start.fence else {
            return report("I2", start.name, "\(start.run) was started without a claim", world)
        }
        // A run that was taken over and pruned meanwhile had its claim.
        if !claim.isForgotten, world.store.model.run(start.run) == nil,
            !world.evidence.archived.contains(where: { $0.id == start.run })
        {
            report("I2", start.name, "the store knows nothing of \(start.run)", world)
        }
        if !startedRuns.insert(start.run).inserted {
            report("I3", start.name, "\(start.run) was started twice", world)
        }
        if let other = startsOfKeys[key] {
            if claimed[other]?.isForgotten == true {
                world.evidence.repeatsAfterRollback += 1
            } else {
                report("I3", start.name, "\(key) was started as \(other) and \(start.run)", world)
            }
        }
        startsOfKeys[key] = start.run
        checkAttempts(start, claim, world)
        if case .shard(let owner?) = claim.record.cause, owner != node.name {
            report("F3", start.name, "the part of \(owner) runs on \(node.name)", world)
        }
        let body = world.evidence.bodies[start.run]
        if let body, body.digest != claim.digest {
            report("I15", start.name, "a body was run that is not the store's", world)
        }
        // I7 is not checked if the node was paused right after its own check, if an operator has
        // ended the session, or if a rollback has lost the claim.
        guard body?.isStopped != true, let session = start.session,
            !endedByOperator.contains(session), !claim.isForgotten
        else { return }
        let reading = node.clock.boot(at: world.now)
        if reading > node.trustDeadline {
            let text = "started \(reading - node.trustDeadline) ms after trust had ended"
            report("I7", start.name, text, world)
        }
        if !world.store.model.isLive(session) {
            report("I7", start.name, "started under the dead \(session)", world)
        }
    }

    private mutating func checkAttempts(
        _ start: Evidence.Start,
        _ claim: Claimed,
        _ world: World
    ) {
        let whole = RunKey(
            job: start.key.job,
            scheduledTime: start.key.scheduledTime,
            shard: start.key.shard
        )
        startsOfInstants[whole, default: 0] += claim.isForgotten ? 0 : 1
        // A second start of a scheduled time is a violation only if the job has no retries, repeats
        // no lost runs and was neither edited nor repaired, and the store was never rolled back.
        guard let spec = current(start.key.job)?.job?.spec, spec.retries.limit == 0,
            spec.nodeLoss == .lost, (edits[start.key.job]?.count ?? 0) == 1,
            startsOfInstants[whole, default: 0] > 1, world.evidence.rollbacks == 0,
            world.repairing?.graph?.members[start.name] == nil
        else { return }
        report("I4", start.name, "\(start.key.scheduledTime) was started more than once", world)
    }

    // MARK: A store that went back

    /// Resets the tracked state to that of a store that was rolled back to `time`.
    ///
    /// With `isSilent`, none of the lost writes had been acknowledged, so the rollback is not
    /// counted, and its lost claims excuse no repeated start.
    mutating func rolledBack(to time: Int64, isSilent: Bool, _ world: World) {
        if !isSilent { world.evidence.rollbacks += 1 }
        let model = world.store.model
        wonRequests = wonRequests.filter { $0.value <= time }
        for (run, claim) in claimed {
            if let record = model.run(run) {
                claimed[run]?.state = record.state
            } else if claim.at > time {
                claimed[run]?.isForgotten = !isSilent
                if runsOfKeys[claim.record.key] == run { runsOfKeys[claim.record.key] = nil }
                let key = RunKey(
                    job: claim.record.key.job,
                    scheduledTime: claim.record.key.scheduledTime
                )
                startsOfInstants[key] = nil
            }
        }
        openCounts = [:]
        for run in model.openRuns { openCounts[run.key.job, default: 0] += 1 }
        fences = [:]
        for run in model.runs {
            fences[run.key.job] = max(fences[run.key.job] ?? run.fence, run.fence)
        }
        for uid in edits.keys {
            edits[uid]?.removeAll { $0.committedAt > time }
            cursors[uid] = model.cursor(of: uid)
            moves[uid]?.removeAll { $0.at > time }
        }
        // The last renewals are lost: either they were not acknowledged, or all nodes learn of the
        // loss.
        for session in beats.keys { beats[session]?.removeAll { $0 > time } }
        issuedSessions = issuedSessions.filter { id in model.sessions.contains { $0.id == id } }
        // Another node may be given a forgotten number.
        sessionsByNode = sessionsByNode.filter { [issuedSessions] in issuedSessions.contains($1) }
    }

    /// Records that an operator accepted the store's history, which ends all sessions and runs.
    mutating func accepted(_ world: World) {
        acceptedAt.append(world.now)
        for session in world.store.model.sessions { endedByOperator.insert(session.id) }
        for (run, claim) in claimed where claim.state.isOpen && !claim.isForgotten {
            close(run, .lost, world)
        }
        for uid in edits.keys {
            guard let cursor = world.store.model.cursor(of: uid) else { continue }
            cursors[uid] = cursor
            moves[uid, default: []].append(Move(to: cursor, at: world.now))
        }
    }
}

extension ClaimItem {
    fileprivate var isOfInstants: Bool {
        if case .scheduledTimes = subject { true } else { false }
    }
}

// Checks that skips and lateness have a valid cause, and that executions did not overlap.

internal import StoreFixtures
internal import LockLease
internal import Manifests
internal import PeerNode
internal import Vocabulary

extension Checker {
    // MARK: Skips (I17)

    func checkSkips(_ history: JobEvidence, _ targets: [Target]) {
        for skip in history.skips {
            let covered = targets.filter { skip.from < $0.instant && $0.instant <= skip.through }
            let owed = covered.count(where: \.isOwed)
            // Before the oldest era that a job remembers, its nodes may have used another schedule.
            let isGuessed = history.edits.contains {
                $0.hasForgottenEra && skip.through <= $0.storeClock
            }
            // The count must include every time that needed a verdict, and may include the others.
            if skip.count > 0, !isGuessed, !(owed...covered.count).contains(skip.count) {
                let text = "\(skip) counts \(skip.count), there are \(owed) to \(covered.count)"
                report("I10", history.name, skip.through, text)
            }
            for target in covered where target.isOwed {
                guard let fault = fault(of: skip.reason, for: target, history, targets) else {
                    continue
                }
                let text =
                    "\(target.instant) was skipped as \(skip.reason.rawValue), though \(fault)"
                report("I17", history.name, target.instant, text)
                break
            }
        }
    }

    /// Says why `reason` does not justify skipping `target`, or returns `nil` if it does.
    private func fault(
        of reason: SkipReason,
        for target: Target,
        _ history: JobEvidence,
        _ targets: [Target]
    ) -> String? {
        // A later edit may have changed the policy by the time of the claim.
        let specs = history.edits.compactMap { $0.job?.spec }
        let at = world.time(of: target.instant)
        switch reason {
        case .after: return "it comes after no job"
        case .cancelled: return "nobody has cancelled it"
        case .quota: return "no tenant has a quota"
        case .overlap:
            return specs.contains { $0.overlap != .allow(limit: nil) && $0.overlap != .replace }
                ? nil : "the job lets runs overlap"
        case .superseded:
            return specs.contains { $0.overlap == .replace } ? nil : "nothing replaces it"
        case .paused: return target.isPaused ? nil : "the job was not paused"
        case .history: return inspector.acceptedAt.isEmpty ? "no history was accepted" : nil
        case .misfire, .window, .limit, .store: break
        }
        // The remaining reasons are for missed times: each needs its policy, and a cause of delay.
        if target.isPaused { return "it was paused then" }
        if reason == .limit, !specs.contains(where: \.catchesUpAll) { return "nothing limits it" }
        if reason == .store, !specs.contains(where: { $0.storeLoss == .skip }) {
            return "the job holds when the store is away"
        }
        if reason == .misfire, specs.allSatisfy(\.catchesUpAll) { return "all are to be caught up" }
        // An unhealthy node won the scheduled time, and gave it back.
        if history.runs.contains(where: { $0.key.scheduledTime == target.instant && !$0.hasBegun })
        {
            return nil
        }
        // Right after an edit of the job its node may have needed a second attempt.
        let isQuiet = !history.edits.contains {
            abs(world.time(of: target.instant) - $0.committedAt) < 30_000
        }
        let wasPaused = history.edits.contains { $0.job?.pause != nil }
        // The skip is excused by an edit within 30 s, any pause, or a cluster-wide fault.
        guard isQuiet, !wasPaused, evidence.isCalmForAll(at - 1_000, at + 10_000) else {
            return nil
        }
        // One healthy node decides in time, whatever is wrong with the others.
        let healthyNode = eligible(target.spec).first {
            evidence.isCalm($0, at - 1_000, at + 10_000) && !isFull($0, at)
        }
        return healthyNode.map { "n\($0 + 1) was well" }
    }

    /// Whether tasks take all of the node's slots but the reserve a second after `time`.
    private func isFull(_ node: Int, _ time: Int64) -> Bool {
        let later = time + 1_000
        let running = evidence.starts.count {
            $0.node == node && $0.at <= later && !$0.hasEnded(by: later)
        }
        let share = FairShare.runs(amongTenants: false, amongJobs: true)
        return running >= share.limits(of: world.setup.slots).holder
    }

    private func eligible(_ spec: JobSpec) -> [Int] {
        var only: NodeName?
        if case .node(let name) = spec.route { only = name }
        return world.nodes.filter { node in
            spec.selector.matches(name: node.name, tags: node.tags)
                && (only.map { $0 == node.name } ?? true)
        }.map(\.index)
    }

    // MARK: Punctuality (I16), and that all is caught up (I17)

    /// How late a verdict may be while one eligible node is healthy: the last in the ranking waits
    /// three staggers and a random part, and measured latency extends a stagger from a quarter of a
    /// second to two.
    var allowedLateness: Int64 { world.setup.troubles.isEmpty ? 3_000 : 9_000 }

    func checkPunctuality(_ history: JobEvidence, _ targets: [Target]) {
        let moves = inspector.moves[history.uid] ?? []
        var place = 0
        for target in targets where target.isOwed && !target.isPaused {
            // The first move of the job's cursor that reaches this time is when it was decided.
            while place < moves.count, moves[place].to < target.instant { place += 1 }
            let at = world.time(of: target.instant)
            let decidedAt = place < moves.count ? moves[place].at : world.now
            guard decidedAt - at > allowedLateness, at + allowedLateness < world.now else {
                continue
            }
            let (from, to) = (at - 1_000, at + allowedLateness)
            guard evidence.isCalmForAll(from, to), !isNearEditOrPause(history, at) else { continue }
            let nodes = eligible(target.spec).filter { evidence.isCalm($0, from, to) }
            guard let healthyNode = nodes.first(where: { !isFull($0, at) }) else { continue }
            let text = """
                \(target.instant) was decided \(decidedAt - at) ms late, though \
                n\(healthyNode + 1) was well
                """
            report("I16", history.name, target.instant, text)
        }
    }

    /// Whether an edit, or a pause and what it left behind, may hold the job up.
    private func isNearEditOrPause(_ history: JobEvidence, _ at: Int64) -> Bool {
        let lately = history.edits.contains {
            $0.committedAt > at - 15_000 && $0.committedAt < at + 15_000
        }
        let paused = history.edits.contains { edit in
            edit.job?.pause.map { pause in
                world.time(of: pause.since) - 1_000 <= at
                    && (pause.until.map { world.time(of: $0) + 15_000 >= at } ?? true)
            } ?? false
        }
        return lately || paused
    }

    /// Checks that at the end, all but the last five seconds have their verdicts.
    func checkCursor(_ history: JobEvidence, _ targets: [Target]) {
        guard let job = history.edits.last?.job, let cursor = history.cursor,
            !job.isPaused(at: end), job.pause == nil, !eligible(job.spec).isEmpty
        else { return }
        let late = end.advanced(by: .seconds(-5))
        let open = targets.first { $0.isOwed && $0.instant > cursor && $0.instant <= late }
        if let open, !eligible(job.spec).allSatisfy({ isFull($0, world.time(of: open.instant)) }) {
            let text = "\(open.instant) has no verdict at the end; the cursor stands at \(cursor)"
            report("I17", history.name, open.instant, text)
        }
    }

    // MARK: Executions (I9)

    /// Executions of a job that forbids overlap do not overlap in true time, unless the older one's
    /// node was stopped or dead, or was partitioned when the newer one was requested.
    func checkOverlaps() {
        var byJob: [UID: [Evidence.Start]] = [:]
        for start in evidence.starts { byJob[start.key.job, default: []].append(start) }
        for uid in byJob.keys.sorted() {
            guard let edits = inspector.edits[uid], edits.allSatisfy(\.keepsApart),
                edits.last?.job?.spec.flow.shards == nil
            else { continue }
            let starts = (byJob[uid] ?? []).sorted { ($0.at, $0.run) < ($1.at, $1.run) }
            for (index, start) in starts.enumerated() {
                for older in starts[..<index] where !older.hasEnded(by: start.at) {
                    checkOverlap(older, start)
                }
            }
        }
        // The same holds for a job and those that follow it at the same scheduled time.
        guard let graph = world.graph, evidence.rollbacks == 0 else { return }
        for start in evidence.starts {
            guard let spec = graph.members[start.name]?.job.spec, spec.isFollower else { continue }
            let before = spec.flow.after.keys.sorted().compactMap { graph.members[$0]?.uid }
            for older in before.flatMap({ byJob[$0] ?? [] })
            where older.key.scheduledTime == start.key.scheduledTime && older.at < start.at
                && !older.hasEnded(by: start.at)
            {
                checkOverlap(older, start)
            }
        }
    }

    /// Reports two executions that overlapped, unless a fault kept a node from preventing it.
    private func checkOverlap(_ older: Evidence.Start, _ newer: Evidence.Start) {
        // An overlap is excused if one of the runs was taken from its node during a fault, and that
        // node could not have predicted the newer run.
        let isExcused = [older, newer].contains { start in
            guard let claim = inspector.claimed[start.run] else { return false }
            let isTakenOver = claim.state == .lost || claim.isTakenOver || claim.isForgotten
            return isTakenOver && !couldForesee(newer, on: start.node, since: claim.at)
                && (!evidence.isCalm(start.node, claim.at, newer.at)
                    || !evidence.isCalmForAll(claim.at, newer.at))
        }
        guard isExcused else {
            let state = inspector.claimed[older.run]?.state
            let text = "\(older.run) was under way when \(newer.run) started; it is \(state as Any)"
            return report("I9", newer.name, world.instant(newer.at), text)
        }
        evidence.unfencedOverlaps += 1
    }

    /// Whether `node` could have predicted `successor`, and ended its own task in time.
    ///
    /// It could not after a manual start, an edit, a repair or a rollback of the store, with wrong
    /// clocks, or while it was itself absent.
    private func couldForesee(_ successor: Evidence.Start, on node: Int, since: Int64) -> Bool {
        let key = successor.key
        // The successor was started by hand after the claim at `since`, give or take a second.
        let isAskedFor =
            inspector.manual.contains(RunKey(job: key.job, scheduledTime: key.scheduledTime))
            && world.time(of: key.scheduledTime) > since - 1_000
        let isEdited = inspector.edits[key.job]?.contains {
            $0.committedAt >= since && $0.committedAt <= successor.at
        }
        let isRepaired = world.repairing?.graph?.members[successor.name] != nil
        return !isAskedFor && isEdited != true && !isRepaired
            && world.setup.hasTrueClocks && evidence.rollbacks == 0
            && !world.nodes[node].absences.contains { $0.touches(since, successor.at) }
    }

    // MARK: What is left (I18, I19)

    /// Checks that some node attends to every old open run, and that all nodes are up and current.
    func checkRest() {
        for run in model.openRuns {
            let claimed = world.time(of: run.claimedAt)
            guard claimed < world.now - world.setup.term * 2 else { continue }
            let isLive = model.isLive(run.session)
            let isUnderWay = world.evidence.tasks[run.id]?.isAlive == true
            let node = world.nodes.first { $0.name == run.node }
            let isKept = node?.dispatch.isOpen(run.id) == true || node?.isReporting(run.id) == true
            if !isLive || !(isUnderWay || isKept) {
                let text =
                    "\(run.id) of \(run.node) is open; its session \(isLive ? "lives" : "is dead")"
                report("I18", run.name.name, run.claimedAt, text)
            }
        }
        let head = model.pulse.head
        for node in world.nodes {
            if !node.isUp || node.session == nil {
                report("I18", node.name.text, end, "it does not take part")
            }
            if node.disk.position != head {
                report(
                    "I19",
                    node.name.text,
                    end,
                    "its list is at \(node.disk.position), not \(head)"
                )
            }
        }
    }
}

extension SimulatedNode {
    func isReporting(_ run: RunID) -> Bool {
        completions.contains { $0.completion.run == run }
    }
}

extension JobSpec {
    fileprivate var catchesUpAll: Bool {
        if case .all = misfire { true } else { false }
    }
}

extension Inspector.Edit {
    /// Whether no two runs may be under way at a time.
    fileprivate var keepsApart: Bool {
        switch job?.spec.overlap {
        case .forbid?, .queue?, .replace?, nil: true
        case .allow?: false
        }
    }
}

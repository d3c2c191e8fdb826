// The simulated counterpart of `Dispatcher`, which drives `DispatchMachine`.
//
// A branch on a mutant is a deliberate bug that the checks must catch, and not the normal path.

internal import JobList
internal import LockLease
internal import Membership
internal import PeerNode
internal import Runner
internal import Scheduler
internal import Vocabulary

extension SimulatedNode {
    func handleEvent(_ event: SchedulerEvent) {
        handle(.scheduler(event))
    }

    func handle(_ event: DispatchMachine.Event) {
        dispatch.slots = world.setup.slots
        for action in dispatch.handle(event, at: moment) {
            switch action {
            case .loadDefinitions(let id, let uids):
                world.after(0, on: self, "define") { [unowned self] in
                    handle(.definitionsLoaded(id, definitions(of: uids)))
                }
            case .claim(let id, let items, let session): claim(id, items, session)
            case .start(let order): start(order, digest: order.grant.digest)
            case .successor(let run, let time):
                world.after(0, on: self, "successor") { [unowned self] in
                    runs[run]?.order.successorAt = time
                }
            case .survey(let survey): fill(in: survey)
            case .refuse(let grant, let why): refuse(grant, why)
            case .finish(let run): finish(run)
            case .readCursors(let uids): readCursors(uids)
            case .readLastNodes(let uids): readLastNodes(uids)
            case .settle(let notes): broadcastEvent(.settled(notes))
            case .pass(let notes): broadcastEvent(.passed(notes, by: name))
            case .placement(let lastNodes): broadcastEvent(.ran(lastNodes))
            case .wake(let instant): wake(at: instant)
            case .refresh: catchUp()
            case .timers(let action): perform(action)
            }
        }
    }

    private func definitions(of uids: [UID]) -> [UID: JobDefinition] {
        var found: [UID: JobDefinition] = [:]
        for uid in uids { found[uid] = known[uid] }
        return found
    }

    /// Schedules a wake-up for when this node's clock shows `instant`, unless one comes earlier.
    ///
    /// The product reads the wall clock once a second to detect a jump; here a clock that is set
    /// notifies its node.
    private func wake(at instant: Instant) {
        let reading = world.time(of: instant)
        let due = clock.time(ofWall: reading, from: world.now)
        if let wakeAt, wakeAt <= due, wakeAt > world.now { return }
        wakeAt = due
        world.after(due - world.now, on: self, "wake") { [unowned self] in
            guard wakeAt == due else { return }  // Another wake-up has replaced this one.
            wakeAt = nil
            handleEvent(.deadlineReached)
        }
    }

    /// The wall clock was set; within a second the process notices.
    func clockWasSet() {
        guard isUp else { return }
        wakeAt = nil
        world.after(world.draw(1...1_000), on: self, "clock") { [unowned self] in
            handleEvent(.deadlineReached)
        }
        world.announceMembers()
        // Clocks are measured with every packet, regardless of which members are known to be alive.
        for other in world.nodes where other.isUp {
            world.after(world.draw(500...3_000), on: other, "offset") { [unowned other] in
                other.lookAtClock()
            }
        }
    }

    /// Compares this node's clock with its peers', for the product's watch and for the checks.
    func lookAtClock() {
        let ours = clock.wall(at: world.now)
        let offsets = world.nodes.filter { other in
            other !== self && other.isUp && world.network.connects(index, other.index)
                && members.contains { $0.name == other.name }
        }.map { $0.clock.wall(at: world.now) - ours }
        clockVerdict.judge(among: offsets)
        world.evidence.noteClock(index, isDoubtful: clockVerdict.isDoubtful, at: world.now)
        let wasSplit = clockWatch.isSplit
        _ = clockWatch.update(among: offsets.map { Duration.milliseconds($0) })
        let hasChanged = clockWatch.isExcluded != isClockOff
        isClockOff = clockWatch.isExcluded
        if hasChanged || clockWatch.isSplit != wasSplit { updateCandidates() }
        guard hasChanged else { return }
        world.logLine(
            "\(name) \(isClockOff ? "keeps out for its clock" : "trusts its clock again")"
        )
        world.announceMembers()
    }

    /// Takes `nodes` as the members that this node sees, as gossip would describe them.
    func learnMembers(_ nodes: [SimulatedNode]) {
        let ours = clock.wall(at: world.now)
        members = nodes.map { other in
            var candidate = Candidate(
                name: other.name,
                tags: other.tags,
                isDraining: other.isLeaving
            )
            candidate.isClockSkewed = other.isClockOff
            candidate.zoneData = "2026a"
            candidate.running = other.dispatch.openCount
            candidate.slots = world.setup.slots
            candidate.clockOffset = .milliseconds(other.clock.wall(at: world.now) - ours)
            return candidate
        }
        updateCandidates()
    }

    /// Passes the competing nodes to the scheduler: a node knows its own state better than gossip
    /// does, and if most clocks differ, none is trusted.
    private func updateCandidates() {
        let candidates = members.map { member in
            var candidate = member
            if member.name == name { candidate.isClockSkewed = isClockOff }
            if clockWatch.isSplit { candidate.isClockSkewed = true }
            return candidate
        }
        handleEvent(.members(candidates))
    }

    private func broadcastEvent(_ event: SchedulerEvent) {
        for other in world.nodes where other !== self && other.isUp {
            world.carry(from: index, to: other, "note") { [unowned other] in
                other.handleEvent(event)
            }
        }
    }

    /// Looks up where sticky jobs last ran.
    private func readLastNodes(_ uids: [UID]) {
        for uid in uids {
            ask(.lastRun(uid)) { [unowned self] reply in
                guard case .runs(let runs) = reply, let last = runs.first else { return }
                handleEvent(.ran([LastNode(job: uid, node: last.node, fence: last.fence)]))
            }
        }
    }

    private func readCursors(_ uids: [UID]) {
        ask(.cursors(uids)) { [unowned self] reply in
            if case .cursors(let cursors) = reply {
                handleEvent(.cursors(cursors))
            } else {
                handleEvent(.cursorsUnavailable(uids))
            }
        }
    }

    // MARK: Claims

    private func claim(_ id: RequestID, _ items: [ClaimItem], _ session: SessionID) {
        // Without a mutant, this only records the claim, sends it, and may inject a fault.
        if world.mutant == .onlyFirstClaims, !items.allSatisfy(isRankedFirst) {
            return handle(.failed(id, isUnknown: false))
        }
        if world.mutant == .overlapIsLocal, items.contains(where: { isBusyHere($0.job) }) {
            return handle(.failed(id, isUnknown: false))
        }
        let isResent = claims[id] != nil  // A claim stays there while its outcome is unknown.
        if world.mutant == .unknownIsRead, isResent { return lookUpOutcome(id, items) }
        if isResent { resentClaims[id] = .unanswered }
        claims[id] = items
        if world.mutant == .poolCheckedBefore, world.poolUse < World.poolLimit {
            world.sawRoom.insert(id)
        }
        var sentID = id
        if world.mutant == .newIDForUnknown {
            sendCounts[id, default: 0] += 1
            sentID = RequestID("\(id.text) \(sendCounts[id, default: 0])")
        }
        let send = { [unowned self, sentID] in
            ask(.claim(session, sentID, items)) { [unowned self] reply in conclude(id, reply) }
        }
        // A node that is paused here may send its claim after its session has ended.
        guard !mayCrashOrFreeze(.beforeClaimIsSent) else {
            return world.after(0, on: self, "claim", send)
        }
        send()
        mayCrashOrFreeze(.afterSendBeforeAnswer)
    }

    private func conclude(_ id: RequestID, _ reply: StoreReply) {
        switch reply {
        case .outcomes(let outcomes):
            if resentClaims[id] != nil {
                let hasWon = outcomes.contains { if case .won = $0 { true } else { false } }
                resentClaims[id] = hasWon ? .won : .lost
            }
            claims[id] = nil
            handle(.claimed(id, outcomes))
        case .failed(let error) where error.isUnknown && world.mutant != .unknownIsRefused:
            handle(.failed(id, isUnknown: true))
        default:
            claims[id] = nil
            handle(.failed(id, isUnknown: false))
        }
    }

    /// Closes what a delayed claim has won after its repetition had lost, like `ForgottenRuns`.
    ///
    /// Only this case is closed here, so that the checks still see any other run that is forgotten.
    func closeForgotten(_ outcomes: [ClaimOutcome], of id: RequestID, _ session: SessionID) {
        guard resentClaims[id] == .lost else { return }
        for case .won(let grants) in outcomes {
            for grant in grants {
                world.after(60_000, on: self, "forgotten") { [unowned self] in
                    let end = Completion(
                        run: grant.run,
                        fence: grant.fence,
                        state: .returned,
                        exit: nil,
                        ending: RunEnding(Reasons.endings.neverStarted()),
                        retryDelay: .zero
                    )
                    completions.append((session, end))
                    flush(in: 5)
                }
            }
        }
    }

    /// The injected bug: an unknown outcome is looked up instead of being claimed again.
    private func lookUpOutcome(_ id: RequestID, _ items: [ClaimItem]) {
        let wanted = items.map(\.plannedRuns)
        ask(.runs(wanted.flatMap { $0 })) { [unowned self] reply in
            guard case .runs(let found) = reply else {
                return handle(.failed(id, isUnknown: true))
            }
            claims[id] = nil
            let outcomes = zip(items, wanted).map { item, runs -> ClaimOutcome in
                let grants = found.filter { runs.contains($0.id) }.map { run in
                    Grant(
                        run: run.id,
                        key: run.key,
                        cause: run.cause,
                        fence: run.fence,
                        digest: known[item.job]?.digest ?? .zero
                    )
                }
                return .won(grants)
            }
            handle(.claimed(id, found.isEmpty ? items.map(Self.unmoved) : outcomes))
        }
    }

    /// An outcome that makes the scheduler plan `item` anew.
    ///
    /// After a mere refusal it would send the same claim again, which would hide the injected bug.
    private static func unmoved(_ item: ClaimItem) -> ClaimOutcome {
        guard case .scheduledTimes(let from, _, _, _) = item.subject else {
            return .taken(cursor: .epoch)
        }
        return .taken(cursor: from)
    }

    private func isRankedFirst(_ item: ClaimItem) -> Bool {
        let selector = known[item.job]?.spec.selector ?? NodeSelector()
        let eligible = members.filter { selector.matches(name: $0.name, tags: $0.tags) }
        return VirtualShard(of: item.job).ranked(eligible.map(\.name)).first == name
    }

    private func isBusyHere(_ job: UID) -> Bool {
        runs.values.contains { $0.order.grant.key.job == job }
    }

    // MARK: Starting

    private func start(_ order: RunOrder, digest: Digest) {
        // Another loop than the dispatcher's starts the run, so it is a separate event here.
        mayCrashOrFreeze(.afterClaimBeforeSpawn)
        let decidedAt = world.now
        world.after(0, on: self, "launch") { [unowned self] in
            // A node that is paused between checking its trust and spawning cannot detect that.
            begin(order, digest: digest, isStopped: world.now > decidedAt)
        }
    }

    private func refuse(_ grant: Grant, _ why: DispatchMachine.NotStartedReason) {
        let mutantStartsIt =
            switch why {
            case .notInList, .ownerAway: false
            case .differs: world.mutant == .bodyNotCompared
            case .untrusted: world.mutant == .startWithoutTrust
            }
        guard mutantStartsIt, let session, let known = known[grant.key.job] else {
            return world.logLine("\(name) does not start \(grant.key): \(why.rawValue)")
        }
        // The injected bug: it is started anyway, and its end is not reported yet.
        let order = RunOrder(
            grant: grant,
            name: known.name,
            spec: known.spec,
            node: name,
            session: session
        )
        startedAnyway = order
        start(order, digest: known.digest)
    }

    /// A run has ended here; its completion is on its way.
    private func finish(_ run: EndedRun) {
        // The core has refused this run, but a mutant has started it: the core must wait for its
        // real end.
        if let order = startedAnyway, order.grant.run == run.report.run {
            startedAnyway = nil
            return handle(.adopted([order]))
        }
        let chance = Double(world.draw(0...99)) / 100  // The jitter of the retry delay.
        if let key = run.timer {
            return finish(TimerEnd(run.completion(chance: chance), of: key), of: run.report.key.job)
        }
        completions.append((run.session, run.completion(chance: chance)))
        flush(in: 5)
    }

    /// Sends the queued completions after `delay` milliseconds, one batch at a time.
    private func flush(in delay: Int64) {
        guard !isFlushing, !completions.isEmpty else { return }
        isFlushing = true
        world.after(delay, on: self, "flush") { [unowned self] in
            guard let session = completions.first?.session else { return }
            mayCrashOrFreeze(.beforeFlush)
            // A separate event is dropped if the node has just crashed, and waits if it is paused.
            world.after(0, on: self, "flush") { [unowned self] in deliver(session) }
        }
    }

    /// Sends up to 200 leading completions of `session`; they stay queued until the store has them.
    private func deliver(_ session: SessionID) {
        let batch = Array(completions.prefix { $0.session == session }.prefix(200))
        ask(.finish(session, batch.map(\.completion))) { [unowned self] reply in
            isFlushing = false
            if case .finished = reply {
                flushFailures = 0
                completions.removeFirst(batch.count)
                flush(in: 5)
            } else {
                flushFailures += 1
                // The back-off doubles from 100 ms, up to 500 ms.
                flush(in: min(500, 50 << Int64(min(flushFailures, 7))))
            }
        }
    }
}

extension ClaimItem {
    /// The ids of the runs that it asks for.
    var plannedRuns: [RunID] {
        switch subject {
        case .scheduledTimes(from: _, to: _, let runs, skips: _): runs.map(\.run)
        case .pendingStart(_, let run): [run]
        }
    }
}

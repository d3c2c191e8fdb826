// This node's fitness to claim runs, as reported to other members and to operators.

internal import JobList
internal import CronEval
internal import Gossip
internal import Membership
internal import Platform
internal import Scheduler
internal import Vocabulary
internal import Workers

extension NodeContext {
    private static let interval = Duration.milliseconds(500)
    private static let roundsPerHostCheck = 2

    /// Periodically checks this node's clock, time zone data, disk, tenants, runner and session,
    /// and publishes its status.
    func maintainStatus() async {
        var clock = ClockWatch()
        var zoneData = ZoneDataWatch(own: zones.release)
        var missingZones = MissingZoneWatch()
        var capabilities = HostCapabilities()
        await monitor.loop(.nodeStatus, every: .zero) {
            // Read files off the event loop, so that a slow disk cannot block it.
            await renewZones(&zoneData)
            await publishMissingZones(&missingZones)
            let members = gossip.members
            checkClock(at: members, &clock)
            compareZoneData(members, &zoneData)
            checkDisk()
            await checkTenants(&capabilities)
            await loop.run {
                for _ in 0..<Self.roundsPerHostCheck where !Task.isCancelled {
                    await checkRunnerHealth()
                    await checkSession()
                    await publishStatus()
                    await updateCandidates(gossip.members)
                    await loop.sleep(for: Self.interval)
                }
            }
        }
    }

    /// Whether some run completions have gone unrecorded by the store for too long.
    var areCompletionsLate: Bool {
        get async {
            await completions.areLate(by: timings.unrecordedEnds, at: SystemClock.monotonic)
        }
    }

    /// Gossips this node's load and health flags, and admits or refuses workers accordingly.
    func publishStatus() async {
        let status = await dispatcher.status
        let conditions = health.conditions
        let running = UInt32(clamping: await dispatcher.takenSlots)
        let slots = UInt32(clamping: status.slots)
        await gossip.setLoad(MemberLoad(running: running, slots: slots))
        var flags = MemberFlags()
        flags[.draining] = status.isDraining
        flags[.stale] = conditions.isStale
        flags[.clockSkewed] = conditions.isClockSkewed
        flags[.diskFull] = conditions.isDiskFull
        flags[.resultsDelayed] = await areCompletionsLate
        flags[.runnerUnresponsive] = conditions.isRunnerUnresponsive
        flags[.cannotStart] = conditions.hostError != nil
        flags[.sessionLost] = conditions.hasLostSession(at: SystemClock.monotonic)
        await gossip.setFlags(flags)
        await broker.admit(admission(ofWorkersUnder: flags), as: name)
        health.change { $0.isSessionLossPublished = flags[.sessionLost] }
        await broker.place(dispatcher.workerPlacement)
    }

    /// Decides which workers may wait at this node, given its health `flags`.
    private func admission(ofWorkersUnder flags: MemberFlags) async -> OfferMachine.Admission {
        guard await dispatcher.acceptsWorkerRuns, !flags[.runnerUnresponsive], !flags[.sessionLost]
        else { return .only([]) }
        guard flags[.clockSkewed] || flags[.stale] else { return .all }
        let members = gossip.members
        let candidates = members.candidates(name, isDraining: false, conditions: health.conditions)
        guard Eligibility(of: .anyNode, among: candidates).ineligible[name] != nil else {
            return .all
        }
        // Such a node claims only what no other node can, as when a worker knows no other address.
        return .only(await dispatcher.awaitedApps)
    }

    /// Passes the live nodes to the dispatcher, which derives from them who should claim each run.
    func updateCandidates(_ members: [Member]) async {
        let isDraining = await dispatcher.status.isDraining
        let conditions = health.conditions
        var candidates = members.candidates(name, isDraining: isDraining, conditions: conditions)
        if let me = candidates.firstIndex(where: { $0.name == name }) {
            candidates[me].tags.merge(await broker.tags.all) { $1 }
            tenants.capabilities.writeTags(&candidates[me].tags)
        }
        await dispatcher.update(.members(candidates))
    }

    func recordStale(_ isStale: Bool) async {
        health.change { $0.isStale = isStale }
        let fields: KeyValuePairs = ["revision": "\(await replica.position().revision)"]
        if isStale { log.warning("list.stale", fields) } else { log.info("list.fresh", fields) }
        await publishStatus()
        await updateCandidates(gossip.members)
    }

    /// Compares this node's clock with the other members', and records whether it is too far off.
    private func checkClock(at members: [Member], _ clock: inout ClockWatch) {
        let others = members.filter { $0.state == .alive && $0.name != settings.member.name }
        let offsets = others.compactMap(\.certainClockOffset)
        let change = clock.update(among: offsets)
        let (isExcluded, isSplit) = (clock.isExcluded, clock.isSplit)
        health.change {
            $0.isClockSkewed = isExcluded
            $0.areClocksSplit = isSplit
        }
        switch change {
        case nil: break
        case .off(let offset): log.warning("clock.off", Self.fields(of: offset))
        case .out(let offset): log.error("clock.out-of-race", Self.fields(of: offset))
        case .split(let offset): log.error("clock.no-majority", Self.fields(of: offset))
        case .back(let offset): log.info("clock.back", Self.fields(of: offset))
        }
    }

    private static func fields(of offset: Duration) -> KeyValuePairs<String, String> {
        [
            "others_ahead_ms": "\(offset.milliseconds)",
            "next": "check this host's time service: timedatectl, chronyc tracking",
        ]
    }

    private func checkRunnerHealth() async {
        await dispatcher.updateRunner(isOutdated: runner.refusesRuns)
        let isSilent = await runner.checkSilence()
        guard health.set(\.isRunnerUnresponsive, to: isSilent) else { return }
        guard isSilent else { return log.info("runner.back") }
        log.error(
            "runner.out-of-race",
            ["effect": "this node accepts no runs", "next": "journalctl -u rota-runner"]
        )
    }

    /// Stops this node's claims while its runner reports that the host can start no tasks.
    func record(hostError error: String?) async {
        let hadError = health.conditions.hostError != nil
        health.change { $0.hostError = error }
        guard hadError != (error != nil) else { return }
        await dispatcher.handle(.host(canStart: error == nil))
        guard let error else { return log.info("host.back") }
        log.error("host.out-of-race", ["error": error, "effect": "this node accepts no runs"])
    }

    private func checkSession() async {
        let isTrusted = await dispatcher.isTrusted
        health.change {
            $0.untrustedSince = isTrusted ? nil : $0.untrustedSince ?? SystemClock.monotonic
        }
    }

    private func checkDisk() {
        let folder = settings.member.dataFolder
        let pending = DiskSpace.pendingBytes(by: "\(folder)/logs.db")
        let isFull = DiskSpace.isLow(at: folder, pending: pending)
        guard health.set(\.isDiskFull, to: isFull) else { return }
        guard isFull else { return log.info("disk.has-room", ["folder": folder]) }
        let fields: KeyValuePairs<String, String> = [
            "folder": folder, "effect": "output of runs is no longer kept here",
            "next": "free some space, or lower the jobs' keep.log and keep.runs",
        ]
        log.error("disk.full", fields)
    }

    /// Switches to a time zone database that was installed while this node was running.
    private func renewZones(_ watch: inout ZoneDataWatch) async {
        let former = zones.release
        let change = watch.renewal(found: ZoneInfoFiles.version, at: SystemClock.monotonic)
        guard let release = change else { return }
        zones.reset(to: release)
        await dispatcher.update(.zonesRenewed)
        await gossip.setZoneData(release, missing: zones.missing)
        log.info("tzdata.renewed", ["from": former, "to": release])
    }

    /// Publishes the jobs' time zones that this host lacks, and loads them once they are installed.
    private func publishMissingZones(_ watch: inout MissingZoneWatch) async {
        var missing = zones.missing
        if !missing.isEmpty, watch.isCheckDue(at: SystemClock.monotonic),
            // Looking a zone up loads it, if it has been installed since.
            missing.contains(where: { zones.rules(named: $0) != nil })
        {
            await dispatcher.update(.zonesRenewed)
            missing = zones.missing
        }
        for zone in watch.newlyMissing(among: missing) {
            let message = "this host \(ZonePackage.reason(lacking: zone))"
            log.error("tzdata.zone-missing", ["zone": zone, "next": message])
        }
        await gossip.setZoneData(zones.release, missing: missing)
    }

    /// Logs nodes with another time zone database, and records if ours is not the most common.
    private func compareZoneData(_ members: [Member], _ zoneData: inout ZoneDataWatch) {
        let alive = members.aliveNodes
        let own = zones.release
        let reporting = alive.filter { !$0.zoneData.isEmpty }
            .map { (name: $0.name, tags: [ZoneDataWatch.tag: $0.zoneData]) }
        for node in zoneData.newlyDiffering(among: reporting) {
            let fields: KeyValuePairs<String, String> = [
                "node": node.name.text, "theirs": node.release, "ours": own,
                "next": "install the same tzdata package on every host",
            ]
            log.warning("tzdata.differs", fields)
        }
        let common = Eligibility.commonRelease(of: alive.map { Candidate($0) })
        let other = common == own ? nil : common
        guard health.set(\.otherZoneData, to: other) else { return }
        guard let other else { return log.info("tzdata.back", ["ours": own]) }
        let fields: KeyValuePairs<String, String> = [
            "ours": own, "most": other,
            "effect": "jobs with a time zone are left to nodes that have \(other)",
            "next": "install the same tzdata package on every host",
        ]
        log.error("tzdata.out-of-race", fields)
    }
}

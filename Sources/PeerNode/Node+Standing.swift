// This node's fitness to claim runs, as reported to other members and to operators.

internal import JobList
internal import CronEval
internal import Gossip
internal import LockLease
internal import Membership
internal import Platform
internal import Scheduler
internal import Vocabulary
internal import Workers

extension NodeParts {
    private static let interval = Duration.milliseconds(500)
    private static let roundsPerLookAtHost = 2

    /// Periodically checks this node's clock and time zone data, and publishes its status.
    func keepStanding() async {
        var clock = ClockWatch()
        var zoneData = ZoneDataWatch(own: zones.release)
        var missingZones = MissingZoneWatch()
        var offer = HostOffer()
        await monitor.loop("node-status", every: .zero) {
            // Read files off the event loop, so that a slow disk cannot block it.
            await renewZones(&zoneData)
            await tellMissingZones(&missingZones)
            let members = gossip.members
            look(at: members, &clock)
            compare(members, &zoneData)
            await lookAtDisk()
            await lookAtTenants(&offer)
            await loop.run {
                for _ in 0..<Self.roundsPerLookAtHost where !Task.isCancelled {
                    await lookAtRunner()
                    await lookAtSession()
                    await tellStanding()
                    await enter(gossip.members)
                    await loop.sleep(for: Self.interval)
                }
            }
        }
    }

    /// Whether some run completions have gone unrecorded by the store for too long.
    var areEndsLate: Bool {
        get async {
            await completions.areLate(by: timings.unrecordedEnds, at: SystemClock.monotonic)
        }
    }

    /// Publishes this node's load, and the flags that keep it from claiming runs.
    func tellStanding() async {
        let status = await dispatcher.status
        let doubts = health.doubts
        await gossip.setLoad(
            MemberLoad(
                running: UInt32(clamping: status.openRuns),
                slots: UInt32(clamping: status.slots)
            )
        )
        var flags = MemberFlags()
        flags[.draining] = status.isDraining
        flags[.stale] = doubts.isStale
        flags[.clockSkewed] = doubts.isClockOff
        flags[.diskFull] = doubts.isDiskFull
        flags[.resultsDelayed] = await areEndsLate
        flags[.runnerUnresponsive] = doubts.isRunnerSilent
        flags[.sessionLost] = doubts.hasLostSession(at: SystemClock.monotonic)
        await gossip.setFlags(flags)
        let isOut = flags[.runnerUnresponsive] || flags[.sessionLost]
        let isPassingOn = doubts.passesWorkersOn(at: SystemClock.monotonic)
        await broker.setOpen(dispatcher.takesRuns && !isOut && !isPassingOn, as: name)
    }

    /// Passes the current candidate nodes to the dispatcher.
    func enter(_ members: [Member]) async {
        let status = await dispatcher.status
        var candidates = members.candidates(
            name,
            isDraining: status.isDraining,
            doubts: health.doubts
        )
        if let me = candidates.firstIndex(where: { $0.name == name }) {
            candidates[me].tags.merge(await broker.tags.all) { $1 }
            tenants.offer.mark(&candidates[me].tags)
        }
        await dispatcher.members(candidates)
    }

    /// Records and publishes whether the local replica is stale.
    func noteStale(_ isStale: Bool) async {
        health.change { $0.isStale = isStale }
        let fields: KeyValuePairs = ["revision": "\(await replica.position().revision)"]
        if isStale { log.warning("list.stale", fields) } else { log.info("list.fresh", fields) }
        await tellStanding()
        await enter(gossip.members)
    }

    private func look(at members: [Member], _ clock: inout ClockWatch) {
        let others = members.filter { $0.state == .alive && $0.name != settings.member.name }
        let offsets = others.compactMap(\.certainClockOffset)
        let offset = ClockWatch.offset(among: offsets)
        let news = clock.update(among: offsets)
        let (isOut, isSplit) = (clock.isExcluded, clock.isSplit)
        health.change {
            $0.isClockOff = isOut
            $0.clockOffSince = isOut ? $0.clockOffSince ?? SystemClock.monotonic : nil
            $0.areClocksSplit = isSplit
            $0.clockOffset = offset
        }
        switch news {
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
            "next": "look at this host's time service: timedatectl, chronyc tracking",
        ]
    }

    private func lookAtRunner() async {
        await dispatcher.runner(isOutdated: runner.refusesRuns)
        let isSilent = await runner.look()
        guard health.change({ $0.isRunnerSilent = isSilent }).isRunnerSilent != isSilent else {
            return
        }
        guard isSilent else { return log.info("runner.back") }
        log.error(
            "runner.out-of-race",
            ["effect": "this node takes no runs", "next": "journalctl -u rota-runner"]
        )
    }

    private func lookAtSession() async {
        let isTrusted = await dispatcher.isTrusted
        health.change {
            $0.untrustedSince = isTrusted ? nil : $0.untrustedSince ?? SystemClock.monotonic
        }
    }

    private func lookAtDisk() async {
        let folder = settings.member.dataFolder
        let isScarce = DiskSpace.isScarce(
            at: folder,
            owing: DiskSpace.owed(by: "\(folder)/logs.db")
        )
        if await !dispatcher.isDiskWritable { await probeDisk(at: folder) }
        let isFull = await !dispatcher.isDiskWritable || isScarce
        guard health.change({ $0.isDiskFull = isFull }).isDiskFull != isFull else { return }
        guard isFull else {
            return log.info("disk.has-room", ["folder": settings.member.dataFolder])
        }
        let fields: KeyValuePairs<String, String> = [
            "folder": settings.member.dataFolder, "effect": "output of runs is no longer kept here",
            "next": "free some space, or have jobs keep less: keep.log, keep.runs",
        ]
        log.error("disk.full", fields)
    }

    /// Lets the node claim again once `folder` has room for a large order.
    private func probeDisk(at folder: String) async {
        let path = folder + "/disk-probe"
        do throws(SystemError) {
            defer { FileStore.discard(path) }
            try FileStore.rewrite(path, with: Array(repeating: 1, count: 1 << 20), mode: 0o600)
            await dispatcher.disk(isWritable: true)
        } catch {
            log.debug("disk.unwritable", ["error": "\(error)"])
        }
    }

    /// Switches to a time zone database that was installed while this node was running.
    private func renewZones(_ watch: inout ZoneDataWatch) async {
        let former = zones.release
        let news = watch.renewal(found: ZoneInfoFiles.version, at: SystemClock.monotonic)
        guard let release = news else { return }
        zones.reset(to: release)
        await dispatcher.renewZones()
        await gossip.setZoneData(release, missing: zones.missing)
        log.info("tzdata.renewed", ["from": former, "to": release])
    }

    /// Publishes which of the jobs' time zones this host lacks, and loads them once they are
    /// installed.
    private func tellMissingZones(_ watch: inout MissingZoneWatch) async {
        var missing = zones.missing
        if !missing.isEmpty, watch.isTimeToLook(at: SystemClock.monotonic),
            missing.contains(where: { zones.rules(named: $0) != nil })
        {
            await dispatcher.renewZones()
            missing = zones.missing
        }
        for zone in watch.news(among: missing) {
            let words = "this host \(ZonePackage.reason(lacking: zone))"
            log.error("tzdata.zone-missing", ["zone": zone, "next": words])
        }
        await gossip.setZoneData(zones.release, missing: missing)
    }

    private func compare(_ members: [Member], _ zoneData: inout ZoneDataWatch) {
        let alive = members.aliveNodes
        let own = zones.release
        let telling = alive.filter { !$0.zoneData.isEmpty }
            .map { (name: $0.name, tags: [ZoneDataWatch.tag: $0.zoneData]) }
        for node in zoneData.newlyDiffering(among: telling) {
            let fields: KeyValuePairs<String, String> = [
                "node": node.name.text, "theirs": node.release, "ours": own,
                "next": "install the same tzdata package on every host",
            ]
            log.warning("tzdata.differs", fields)
        }
        let common = Eligibility.commonRelease(of: alive.map { Candidate($0) })
        let other = common == own || common.isEmpty ? nil : common
        guard health.change({ $0.otherZoneData = other }).otherZoneData != other else { return }
        guard let other else { return log.info("tzdata.back", ["ours": own]) }
        let fields: KeyValuePairs<String, String> = [
            "ours": own, "most": other,
            "effect": "jobs with a time zone are left to nodes that have \(other)",
            "next": "install the same tzdata package on every host",
        ]
        log.error("tzdata.out-of-race", fields)
    }
}

import CronEval
import Platform
import Synchronization
import TestSupport
import Testing
import Vocabulary

@testable import Scheduler

@Suite struct `The scheduler's tables` {
    @Test func `equal schedules are compiled once and freed with their last user`() throws {
        var library = ScheduleLibrary(zones: ZoneCatalog(load: { _ in nil }))
        let one = try library.acquire("* * * * THU", zone: "UTC")
        let other = try library.acquire("* * * * THU", zone: "UTC")
        #expect(one == other)
        let spread = try library.acquire("H * * * *", zone: "UTC")
        // `H` is compiled once for each of these two jobs, which makes three schedules in all.
        for seed in ["a", "b"] { _ = library.next(spread, for: .text(seed), after: .epoch) }
        #expect(library.count == 3)
        library.release(one)
        #expect(library.count == 3)
        library.release(other)
        #expect(library.count == 2)
        #expect(library.schedule(one, for: .text("a")) == nil)
    }

    @Test func `schedules follow the time zones when those have new rules`() throws {
        // The signs of these names are inverted: `Etc/GMT-1` is one hour east of UTC.
        let isNew = Mutex(false)
        let zones = ZoneCatalog(release: "a") { _ in
            ZoneInfoFiles.bytes(named: isNew.withLock(\.self) ? "Etc/GMT+5" : "Etc/GMT-1")
        }
        var library = ScheduleLibrary(zones: zones)
        let noon = try library.acquire("0 12 * * *", zone: "Some/Where")
        let spread = try library.acquire("H 12 * * *", zone: "Some/Where")
        func hours() -> [Int64?] {
            [noon, spread].map { schedule in
                library.next(schedule, for: .text("a"), after: .epoch).map {
                    $0.unixMilliseconds / 3_600_000
                }
            }
        }
        // Noon is 11:00 UTC one hour east, and later 17:00 UTC five hours west.
        #expect(hours() == [11, 11])
        isNew.withLock { $0 = true }
        zones.reset(to: "b")
        library.recompileAll()
        #expect(zones.release == "b" && hours() == [17, 17])
    }

    @Test func `a job whose time zone was missing is due once the zone is there`() throws {
        let isThere = Mutex(false)
        let zones = ZoneCatalog { _ in
            isThere.withLock(\.self) ? ZoneInfoFiles.bytes(named: "Etc/GMT+5") : nil
        }
        var node = SchedulerMachine(
            me: NodeName("a"),
            settings: SchedulerSettings(),
            zones: zones,
            seed: 1
        )
        let now = Moment(wall: .epoch, monotonic: MonotonicInstant(sinceBoot: .zero))
        let entry = Transcript.entry("job") { job in
            job.spec.timeZone = "US/Pacific"
            job.eras = [Era(schedule: nil, timeZone: "UTC", isPaused: false, until: .epoch)]
        }
        _ = node.handle(.put([entry]), at: now)
        #expect(node.status.unreadable.keys.map(\.text) == ["job"])
        #expect(zones.missing == ["US/Pacific"])
        _ = node.handle(.zonesRenewed, at: now)
        #expect(node.status.unreadable.count == 1)
        isThere.withLock { $0 = true }
        _ = node.handle(.zonesRenewed, at: now)
        #expect(node.status.unreadable.isEmpty && zones.missing.isEmpty)
    }

    @Test func `schedules are distinguished by their context, and jobs by their jitter`() throws {
        var library = ScheduleLibrary(zones: ZoneCatalog(load: { _ in nil }))
        var skipping = ScheduleRules.standard
        skipping.clockChanges.gap = .skip
        var spread = ScheduleRules.standard
        spread.jitter = .seconds(3_600)
        let plain = try library.acquire("0 3 * * *", zone: "UTC")
        let other = try library.acquire("0 3 * * *", zone: "UTC", rules: skipping)
        #expect(plain != other)
        #expect(try library.acquire("0 3 * * *", zone: "UTC", rules: skipping) == other)
        let late = try library.acquire("0 3 * * *", zone: "UTC", rules: spread)
        let due = ["a", "b"].map { library.next(late, for: .text($0), after: .epoch) }
        #expect(due[0] != due[1])
        for instant in due {
            let delay = try #require(instant).unixMilliseconds - 3 * 3_600_000
            #expect((0..<3_600_000).contains(delay))
        }
    }

    @Test func `a node's rank is its place among those that may run the job`() {
        let shard = VirtualShard(number: 17)
        let names = ["a", "b", "c", "d"].map { NodeName($0) }
        var spec = JobSpec(task: .shell(ShellTask(command: "")))
        spec.selector.tags = ["disk": "ssd"]
        for me in names {
            var ranking = Ranking(me: me)
            let group = ranking.acquire(spec, in: "default")
            let before = ranking.rank(Ranking.everybody, shard, .plain)
            // No members are known yet, so the node has no rank.
            #expect(before == nil)
            var members = names.map { Candidate(name: $0, tags: ["disk": "ssd"]) }
            let changes = [ranking.update(members), ranking.update(members.reversed())]
            // `update` reports a change, which the same members in another order are not.
            #expect(changes == [true, false])
            let rank = ranking.rank(Ranking.everybody, shard, .plain)
            #expect(rank == shard.ranked(names).firstIndex(of: me))
            // A draining node runs nothing, and a node without the tag cannot run this job.
            members[0].isDraining = true
            members[1].tags = [:]
            _ = ranking.update(members)
            let able = shard.ranked([names[2], names[3]])
            let rankAmongAble = ranking.rank(group, shard, .plain)
            #expect(rankAmongAble == able.firstIndex(of: me))
            let all = shard.ranked(Array(names[1...]))
            let rankAmongAll = ranking.rank(Ranking.everybody, shard, .plain)
            #expect(rankAmongAll == all.firstIndex(of: me))
        }
    }

    @Test func `settings report all their errors at once`() {
        #expect(SchedulerSettings().errors().isEmpty)
        var settings = SchedulerSettings()
        settings.stagger = .zero
        settings.firstBatch = 0
        settings.backoffLimit = .milliseconds(1)
        #expect(
            settings.errors() == [
                "stagger 0.0 seconds is outside 10 ms to 2 s",
                "backoffLimit 0.001 seconds is less than backoff 0.05 seconds",
                "firstBatch 0 is under 1",
            ]
        )
    }

    @Test func `adjacent store outages are merged, and only the last few are kept`() {
        var absences = StoreOutages()
        absences.begin(.untrusted, at: seconds(0))
        absences.begin(.refused, at: seconds(2))
        #expect(absences.all(at: seconds(3)).count == 2)
        absences.end(.untrusted, at: seconds(4))
        absences.end(.refused, at: seconds(6))
        #expect(
            absences.all(at: seconds(9)) == [OutagePeriod(from: seconds(0), through: seconds(6))]
        )
        for start in stride(from: Int64(10), to: 200, by: 10) {
            absences.begin(.refused, at: seconds(start))
            absences.end(.refused, at: seconds(start + 1))
        }
        // Of the 20 outages, `StoreOutages.limit` are kept.
        #expect(absences.all(at: seconds(300)).count == 8)
    }
}

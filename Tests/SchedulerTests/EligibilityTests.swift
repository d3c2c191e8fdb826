import CronEval
import Testing
import Vocabulary

@testable import Scheduler

/// Which nodes compete for a job, and in which order.
@Suite struct `Eligibility for a job` {
    private let names = ["a", "b", "c", "d"].map { NodeName($0) }
    private let shard = VirtualShard(number: 17)

    private func members(_ change: (inout [Candidate]) -> Void = { _ in }) -> [Candidate] {
        var members = names.map { Candidate(name: $0) }
        for index in members.indices { members[index].zoneData = "2026a" }
        change(&members)
        return members
    }

    private func spec(_ change: (inout JobSpec) -> Void = { _ in }) -> JobSpec {
        var spec = JobSpec(task: .shell(ShellTask(command: "")), schedule: "@daily")
        change(&spec)
        return spec
    }

    /// For each node in order of name: `in` if it may run the job, and otherwise why not.
    private func verdicts(_ members: [Candidate], _ spec: JobSpec) -> [String] {
        Eligibility.order(of: members, for: spec, in: shard)
            .sorted { $0.name < $1.name }
            .map { "\($0.name.text): \($0.obstacle.map { "\($0)" } ?? "in")" }
    }

    private let zoned: (inout JobSpec) -> Void = { $0.timeZone = "Asia/Tokyo" }

    @Test func `excludes nodes that lack the job's time zone, even if none is left`() {
        let one = members { $0[1].missingZones = ["Asia/Tokyo", "GB"] }
        let lack = "has no time zone Asia/Tokyo: install tzdata, and tzdata-legacy for old names"
        #expect(verdicts(one, spec(zoned)) == ["a: in", "b: \(lack)", "c: in", "d: in"])
        #expect(verdicts(one, spec()) == ["a: in", "b: in", "c: in", "d: in"])
        let all = members { members in
            for index in members.indices { members[index].missingZones = ["US/Pacific"] }
        }
        let old = "has no time zone US/Pacific: install tzdata-legacy"
        let found = verdicts(all, spec { $0.timeZone = "US/Pacific" })
        #expect(found == ["a", "b", "c", "d"].map { "\($0): \(old)" })
    }

    @Test func `excludes nodes that serve other tenants, even if none is left`() {
        let some = members {
            // The job is in the tenant `default`; `default/eu` is another tenant.
            $0[0].tags[ServedTenants.tag] = "default,shop"
            $0[1].tags[ServedTenants.tag] = "default/eu,shop"
        }
        let other = "b: does not serve the tenant default"
        #expect(verdicts(some, spec()) == ["a: in", other, "c: in", "d: in"])
        #expect(verdicts([some[1]], spec()) == [other])
    }

    @Test func `excludes draining nodes and nodes that the job does not allow`() {
        let found = verdicts(
            members {
                $0[0].tags = ["disk": "ssd"]
                $0[1].tags = ["disk": "ssd"]
                $0[1].isDraining = true
                $0[2].tags = ["disk": "tape"]
            },
            spec {
                $0.selector.tags = ["disk": "ssd"]
                $0.selector.nodes = [names[0], names[1], names[2]]
            }
        )
        #expect(
            found == [
                "a: in", "b: is draining", "c: does not match the job's where field: disk=ssd",
                "d: does not match the job's where field: nodes a, b, c",
            ]
        )
    }

    @Test func `excludes nodes with clock skew or a stale list, while others remain`() {
        let doubtful = members {
            $0[0].isClockSkewed = true
            $0[0].clockOffset = .milliseconds(-2_100)
            $0[1].isStale = true
        }
        #expect(
            verdicts(doubtful, spec()) == [
                "a: its clock is off by 2s100ms", "b: its job list is out of date", "c: in",
                "d: in",
            ]
        )
        let only = spec { $0.selector.nodes = [names[0]] }
        // A doubtful node is still used if the job allows no other, or if all are doubtful.
        #expect(verdicts(doubtful, only).first == "a: in")
        let all = members { for index in $0.indices { $0[index].isClockSkewed = true } }
        #expect(verdicts(all, spec()) == ["a: in", "b: in", "c: in", "d: in"])
        // A good clock with an old list is better than the other way round.
        let either = spec { $0.selector.nodes = [names[0], names[1]] }
        #expect(verdicts(doubtful, either)[1] == "b: in")
    }

    @Test func `excludes nodes with an unresponsive runner, even if none is left`() {
        let silent = members { $0[0].isRunnerUnresponsive = true }
        let only = spec { $0.selector.nodes = [names[0]] }
        #expect(verdicts(silent, only).first == "a: its runner is not responding")
    }

    @Test func `uses a single release of time zone data for jobs with a zone`() {
        let mixed = members { $0[0].zoneData = "2026b" }
        #expect(
            verdicts(mixed, spec(zoned))[0] == "a: has tzdata 2026b, but the cluster uses 2026a"
        )
        #expect(verdicts(mixed, spec())[0] == "a: in")
        // No node that the job allows has the cluster's commonest release, so theirs decides.
        let split = members {
            $0[0].zoneData = "2026b"
            $0[1].zoneData = "2026b"
            $0[2].zoneData = "2025z"
            $0.append(Candidate(name: NodeName("e")))
            $0.append(Candidate(name: NodeName("f")))
            for index in [3, 4, 5] { $0[index].zoneData = "2026a" }
        }
        let few = spec {
            zoned(&$0)
            $0.selector.nodes = [names[0], names[1], names[2]]
        }
        #expect(
            verdicts(split, few).prefix(3) == [
                "a: in", "b: in", "c: has tzdata 2025z, but the cluster uses 2026b",
            ]
        )
        // A node that reports no release is not excluded.
        let silent = members { $0[3].zoneData = nil }
        #expect(verdicts(silent, spec(zoned))[3] == "d: in")
        // If two releases are equally common, the newer one is used.
        let halves = members {
            $0[0].zoneData = "2026b"
            $0[1].zoneData = "2026b"
        }
        #expect(verdicts(halves, spec(zoned)).prefix(2) == ["a: in", "b: in"])
    }

    @Test func `a job that names its node goes to no other node`() {
        let pinned = spec { $0.route = .node(names[2]) }
        let away = members { $0.remove(at: 2) }
        #expect(verdicts(members(), pinned)[2] == "c: in")
        #expect(verdicts(away, pinned).allSatisfy { $0.hasSuffix("the job's route pins it to c") })
        let doubtful = members {
            $0[2].isClockSkewed = true
            $0[2].isStale = true
        }
        #expect(verdicts(doubtful, pinned)[2] == "c: in")
    }

    @Test func `each route ranks the nodes deterministically`() {
        // The order of the route `spread`, which the other routes rearrange.
        let plain = shard.ranked(names)
        func order(_ members: [Candidate], _ question: RouteContext) -> [NodeName] {
            shard.ranked(members, under: question)
        }
        #expect(order(members().reversed(), RouteContext(route: .spread)) == plain)
        var sticky = RouteContext(route: .sticky)
        #expect(order(members(), sticky) == plain)
        sticky.last = plain[2]
        #expect(order(members(), sticky) == [plain[2], plain[0], plain[1], plain[3]])
        sticky.last = NodeName("gone")
        #expect(order(members(), sticky) == plain)
        var robin = RouteContext(route: .roundRobin)
        let firsts = (Int64(0)..<5).map { ordinal in
            robin.ordinal = ordinal
            return order(members(), robin)[0]
        }
        #expect(firsts == plain + [plain[0]])
        // A negative ordinal wraps around to the last node.
        robin.ordinal = -1
        #expect(order(members(), robin)[0] == plain[3])
        let busy = members {
            for index in $0.indices { $0[index].slots = 64 }
            let first = $0.firstIndex { $0.name == plain[0] } ?? 0
            $0[first].running = 32
            let second = $0.firstIndex { $0.name == plain[1] } ?? 0
            $0[second].running = 7
        }
        // A node with 7 of 64 slots in use ranks as idle; one with 32 goes last.
        let least = order(busy, RouteContext(route: .leastLoaded))
        #expect(least == [plain[1], plain[2], plain[3], plain[0]])
    }

    @Test func `evenly spaced scheduled times are numbered consecutively`() throws {
        let zones = ZoneCatalog(load: { _ in nil })
        let schedule = try Schedule(parsing: "*/7 * * * *", in: zones)
        let minutely = Timeline(
            periods: [.init(schedule: schedule, isPaused: false, through: .endOfTime)],
            lastEraEnd: nil
        )
        // The division rounds down to a full hour; the times are its minutes 7, 14, 21 and 28.
        let hour = Instant(unixSeconds: 1_000_080_000 / 3_600 * 3_600)
        let ordinals = [7, 14, 21, 28].map {
            minutely.ordinal(of: hour.advanced(by: .seconds($0 * 60)))
        }
        #expect(zip(ordinals, ordinals.dropFirst()).allSatisfy { $1 == $0 + 1 })
    }

    @Test func `selects a node for a shard of its own despite its faults, unless it is drained`() {
        let nodes = members {
            $0[0].isClockSkewed = true
            $0[1].isStale = true
            $0[2].isRunnerUnresponsive = true
            $0[3].isDraining = true
        }
        #expect(Eligibility(of: .init(of: spec()), among: nodes).selected == names.dropLast())
    }
}

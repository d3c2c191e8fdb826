import StoreFixtures
import LockLease
import Manifests
import Testing
import Vocabulary

@testable import ClusterSimulator

/// Guards against a follower that goes by the wrong day where clocks or dates change.
@Suite struct `A daily chain` {
    private static func instant(_ text: String) -> Instant {
        Instant(rfc3339: "2026-\(text):00Z") ?? .epoch
    }

    /// Simulates three days of `sync` in Berlin, of `load`, which follows it, and of `pay`, which
    /// has its own schedule in New York and needs a success of `sync`.
    ///
    /// - Returns: By job, a pair for each run of `load` and `pay`: its own scheduled time, and that
    ///   of the `sync` whose result it got.
    private func days(
        from day: String,
        sync schedule: String,
        pay payday: String,
        jitter: Duration = .zero
    ) -> [String: [[Instant]]] {
        var setup = Setup()
        setup.epoch = Self.instant("\(day)T12:00")
        setup.nodes = 1
        setup.term = .minutes(10)
        let world = World(seed: 1, setup: setup, mutant: nil)
        world.nodes = [SimulatedNode(0, in: world)]
        world.master = SimulatedMaster(world)
        var behaviour = TaskBehaviour()
        behaviour.shortest = .minutes(10)
        behaviour.longest = .minutes(10)
        var task = ShellTask(command: behaviour.command)
        var sync = JobSpec(task: .shell(task), schedule: schedule)
        sync.timeZone = SlowZone.berlin.name
        sync.rules.jitter = jitter
        let result = InputName.result(Repairing.stamp, of: "sync")
        task.environment["OF"] = "{{\(result)}}"
        var load = JobSpec(task: .shell(task))
        load.flow.after = ["sync": .succeeded]
        var pay = load
        pay.schedule = payday
        pay.timeZone = SlowZone.newYork.name
        pay.flow.within = .seconds(3_600)
        let specs = ["sync": sync, "load": load, "pay": pay]
        let members = specs.map { name, spec in
            (name, (UID(Digest(high: StableHash.of(name), low: 1).description), Job(spec: spec)))
        }
        world.master?.create(try? JobGraph(Dictionary(uniqueKeysWithValues: members)))
        world.nodes[0].start()
        world.run(until: .hours(72))
        let model = world.store.model
        let followers = model.runs.filter { $0.name.name != "sync" }.sorted { $0.id < $1.id }
        return Dictionary(grouping: followers, by: \.name.name).mapValues { runs in
            runs.map { run in
                let source = run.values.inputs[result].flatMap { model.run(RunID($0)) }
                return [run.key.scheduledTime, source?.key.scheduledTime ?? .epoch]
            }
        }
    }

    /// Each row has the day at whose noon the cluster starts, and each `pay` with its `sync`.
    ///
    /// All times are in UTC. Both jobs are due at 01:30 while their own zone has standard time, and
    /// at 00:30 while it has summer time. `pay` uses the latest `sync` that is not later than it.
    @Test(arguments: [
        // New York goes forward: its evening comes before Berlin's night.
        (
            "03-06",
            ["03-07T01:30 03-07T01:30", "03-08T01:30 03-08T01:30", "03-09T00:30 03-08T01:30"]
        ),
        // Berlin goes forward, and has no 02:30. The first evening has no success to go by.
        ("03-27", ["03-29T00:30 03-28T01:30", "03-30T00:30 03-30T00:30"]),
        // Berlin goes back, and has 02:30 twice.
        (
            "10-23",
            ["10-24T00:30 10-24T00:30", "10-25T00:30 10-25T00:30", "10-26T00:30 10-25T00:30"]
        ),
        // New York goes back. Here too, the first `pay` is due before any `sync`, and has no run.
        ("10-30", ["11-01T00:30 10-31T01:30", "11-02T01:30 11-02T01:30"]),
    ])
    func `uses the newest scheduled time across each clock change`(day: String, pays: [String]) {
        let found = days(from: day, sync: "30 2 * * *", pay: "30 20 * * *")
        #expect(found["pay"] == pays.map { $0.split(separator: " ").map { Self.instant("\($0)") } })
        #expect(found["load"]?.count == 3 && found["load"]?.allSatisfy { $0[0] == $0[1] } == true)
    }

    @Test func `keeps its scheduled time when it continues after midnight`() {
        // `sync` takes ten minutes, so `load` starts after midnight in Berlin.
        let found = days(from: "03-27", sync: "55 23 * * *", pay: "0 0 * * *")
        let syncs = ["03-27T22:55", "03-28T22:55", "03-29T21:55"].map(Self.instant)
        let pays = ["03-28T04:00", "03-29T04:00", "03-30T04:00"].map(Self.instant)
        #expect(found["load"] == syncs.map { [$0, $0] })
        #expect(found["pay"] == zip(pays, syncs).map { [$0, $1] })
    }

    @Test func `waits for the same day's instant that jitter has delayed`() {
        let found = days(
            from: "06-01",
            sync: "0 2 * * *",
            pay: "0 20 * * *",
            jitter: .seconds(1_200)
        )
        // Without jitter, both are due at 00:00 UTC; `pay` must wait for the delayed `sync`.
        let delays = (found["pay"] ?? []).map { $0[0].duration(to: $0[1]) }
        #expect(delays.count == 3 && delays.allSatisfy { $0 > .zero && $0 <= .seconds(1_200) })
    }
}

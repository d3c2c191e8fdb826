import StoreFixtures
import LockLease
import Manifests
import Testing
import Vocabulary

@testable import ClusterSimulator

/// Nodes that cannot read what a job does while their schedulers still have it.
@Suite struct `A job that some nodes cannot read` {
    @Test func `is run by the nodes that can read it, and loses no runs`() {
        let world = World(seed: 7, setup: Setup(), mutant: nil)
        world.nodes = (0..<world.setup.nodes).map { SimulatedNode($0, in: world) }
        let master = SimulatedMaster(world)
        world.master = master
        let command = TaskBehaviour().command
        let spec = JobSpec(task: .shell(ShellTask(command: command)), schedule: "* * * * *")
        master.create("minutely", Job(spec: spec), uid: UID(Digest(high: 1, low: 2).description))
        for node in world.nodes { node.start() }
        world.run(until: .minutes(5) + .seconds(30))
        let since = world.instant(world.now)
        #expect(!world.store.model.runs.isEmpty)
        // All nodes but the last forget the job's definition, for the next ten minutes.
        for node in world.nodes.dropLast() { node.known = [:] }
        world.run(until: .minutes(15) + .seconds(30))
        let later = world.store.model.runs.filter { $0.claimedAt > since }
        #expect(later.count == 10)
        #expect(later.filter { $0.state == .lost }.isEmpty)
        #expect(Set(later.map(\.node)) == [world.nodes[world.nodes.count - 1].name])
    }
}

import Testing
import Vocabulary

@Suite struct `The order in which nodes claim a job's runs` {
    // Nodes that disagree about the order would claim at the same moment, or wait for each other.
    // The expected values come from a separate implementation of the hash, in Python.
    @Test(arguments: [
        ("job", 848, ["n1", "n5", "n4", "n3", "n2"]),
        ("größe", 673, ["n1", "n4", "n2", "n3", "n5"]),
        ("01ARZ3NDEKTSV4RRFFQ69G5FAV", 443, ["n5", "n3", "n1", "n4", "n2"]),
    ])
    func `is the same on every processor and in every release`(
        job: String,
        shardNumber: Int,
        order: [String]
    ) {
        let shard = VirtualShard(of: UID(job))
        #expect(shard.number == shardNumber)
        #expect(shard.ranked(order.sorted().map { NodeName($0) }).map(\.text) == order)
    }
}

import Manifests
import Testing
import Vocabulary

@Suite struct `The picture of a graph` {
    /// Jobs with schedules of their own, each after those of the numbers given for it.
    private func graph(_ ties: [[Int]]) throws -> JobGraph {
        var members: [String: JobGraph.Member] = [:]
        for (number, before) in ties.enumerated() {
            var spec = JobSpec(task: .shell(ShellTask(command: "true")), schedule: "@daily")
            for other in before { spec.flow.after["j\(other)"] = .succeeded }
            members["j\(number)"] = (UID("U\(number)"), Job(spec: spec))
        }
        return try JobGraph(members)
    }

    @Test(arguments: UInt64(1)...5) func `puts each job into the first free row`(
        seed: UInt64
    ) throws {
        var chance = SeededGenerator(seed: seed)
        let graph = try graph(
            (0..<80).map { number in (0..<number).filter { _ in chance.next() % 40 == 0 } }
        )
        let places = graph.layout()
        var taken: Set<[Int]> = []
        for name in graph.order {
            // A job belongs in the column after its predecessors, in the first free row from
            // theirs.
            let before = graph.members[name]?.job.links.after.keys.compactMap { places[$0] } ?? []
            let column = before.map { $0.column + 1 }.max() ?? 0
            var row = before.map(\.row).min() ?? 0
            while !taken.insert([column, row]).inserted { row += 1 }
            #expect(places[name]?.column == column && places[name]?.row == row, "\(name)")
        }
    }

    @Test func `has a row for each of thousands of jobs that wait for one`() throws {
        let graph = try graph([[]] + Array(repeating: [0], count: 10_000))
        let rows = graph.layout().values.filter { $0.column == 1 }.map(\.row)
        #expect(Set(rows) == Set(0..<10_000))
        #expect(graph.followers(of: "j0").count == 10_000)
        #expect(graph.followers(of: "j1").isEmpty)
    }
}

package import Vocabulary

/// Chooses the neighbour that keeps copies of a node's logs; equal sets of nodes give one choice.
package enum LogCopyPlacement {
    /// How many nodes besides its own may hold a log; readers of every release ask at least these.
    package static let candidateCount = 8

    /// Returns those of `nodes` that may hold logs of `origin`, in the order in which they get one.
    ///
    /// `origin` itself comes last: it needs a copy only if its name now belongs to an empty disk.
    package static func candidates(_ nodes: [NodeName], for origin: NodeName) -> [NodeName] {
        Array(ranked(nodes, for: origin).prefix(candidateCount)) + nodes.filter { $0 == origin }
    }

    /// Ranks the `nodes` other than `holder`; the first keeps copies of the logs of `holder`.
    ///
    /// It uses rendezvous hashing, so a node that joins or leaves affects only the nodes whose
    /// neighbour it is or was. Cost: O(n log n) in the number of nodes.
    package static func ranked(_ nodes: [NodeName], for holder: NodeName) -> [NodeName] {
        nodes.filter { $0 != holder }
            .map { (weight: StableHash.of("copies/\(holder.text)/\($0.text)"), name: $0) }
            .sorted { ($0.weight, $0.name) > ($1.weight, $1.name) }
            .map(\.name)
    }
}

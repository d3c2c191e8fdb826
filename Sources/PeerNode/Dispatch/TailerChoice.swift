package import Vocabulary

/// Chooses the tailers: the few members that poll the store for edits and gossip them to the rest.
package enum TailerChoice {
    package static let count = 3

    /// Whether `me` is among the first `count` of the alive members by rendezvous hashing.
    package static func includes(
        _ me: NodeName,
        among alive: [NodeName],
        count: Int = count
    ) -> Bool {
        alive.map { (StableHash.of("tailer/\($0.text)"), $0) }
            .sorted { $0 > $1 }
            .prefix(count)
            .contains { $0.1 == me }
    }
}

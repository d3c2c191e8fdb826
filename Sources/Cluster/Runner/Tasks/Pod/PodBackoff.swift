internal import Vocabulary

/// Pauses between requests, doubling from a second to a limit and randomly cut by up to half.
struct PodBackoff: Sendable {
    private let limit: Duration
    private var ceiling = Duration.seconds(1)
    private var random: SeededGenerator

    init(upTo limit: Duration, seed: UInt64) {
        self.limit = limit
        random = SeededGenerator(seed: seed)
    }

    mutating func next() -> Duration {
        defer { ceiling = min(ceiling * 2, limit) }
        return ceiling * Double.random(in: 0.5...1, using: &random)
    }

    mutating func reset() { ceiling = .seconds(1) }
}

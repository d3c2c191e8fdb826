// Loss, duplication and latency in the simulated network.

internal import Vocabulary

/// What every link does, and how links differ.
package struct NetworkConditions: Equatable, Sendable {
    /// The share of packets that are lost.
    package var loss: Double
    /// The share of packets that arrive twice.
    package var duplication: Double
    /// The delay of a packet in microseconds; a wide range makes packets arrive out of order.
    package var latency: ClosedRange<Int>
    /// Every stream fails.
    package var isStreamLost: Bool
    /// The size in bytes above which a packet is dropped.
    package var longest: Int
    /// The upper bound, in microseconds, of a fixed extra delay that differs for each ``Link``.
    package var spread: Int
    /// The share of directions that lose half of what they carry.
    package var badLinks: Double

    package init(
        loss: Double = 0,
        duplication: Double = 0,
        latency: ClosedRange<Int> = 100...900,
        isStreamLost: Bool = false,
        longest: Int = .max,
        spread: Int = 0,
        badLinks: Double = 0
    ) {
        self.loss = loss
        self.duplication = duplication
        self.latency = latency
        self.isStreamLost = isStreamLost
        self.longest = longest
        self.spread = spread
        self.badLinks = badLinks
    }
}

/// One direction between two nodes.
package struct Link: Hashable, Sendable {
    package let from: Int
    package let to: Int

    package init(from: Int, to: Int) {
        self.from = from
        self.to = to
    }

    /// A number in `0..<1` that looks random, but depends only on the link and `seed`.
    func randomFraction(_ seed: UInt64) -> Double {
        let mixed = SeededGenerator.mixed(seed ^ UInt64(from) << 32 ^ UInt64(to))
        // The top 53 bits are as many as a `Double` holds exactly.
        return Double(mixed >> 11) / Double(UInt64(1) << 53)
    }
}

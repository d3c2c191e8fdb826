// Which nodes ask the store about the courier's work.

/// Whether this node may become the courier, or go on as it; the others leave the store alone.
struct Candidacy {
    /// So many nodes stand by, the first by rank.
    static let count = 3

    /// A node that starts again keeps its session, so nobody relieves it, whatever its rank.
    private var mayBeCourier = true

    /// `isCourier` asks the store; once it has denied, it is not called while the rank stays low.
    mutating func holds(
        atRank rank: Int,
        isCourier: () async throws -> Bool
    ) async rethrows -> Bool {
        if rank < Self.count {
            mayBeCourier = true
        } else if mayBeCourier {
            mayBeCourier = try await isCourier()
        }
        return mayBeCourier
    }
}

// Room in bytes for what an input comes to.

/// Adds up the sizes of parts, so that a whole that would be too large is never built.
package struct ByteBudget: Sendable {
    package let limit: Int
    private let minimumPart: Int
    private var spent = 0

    /// `minimumPart`: What a smaller part counts as, since each costs something besides its bytes.
    package init(_ limit: Int, minimumPart: Int = 0) {
        self.limit = limit
        self.minimumPart = minimumPart
    }

    package var remaining: Int { max(0, limit - spent) }

    /// Counts a part, and answers whether all parts so far are within the limit.
    package mutating func spend(_ bytes: Int) -> Bool {
        spent += max(bytes, minimumPart)
        return spent <= limit
    }
}

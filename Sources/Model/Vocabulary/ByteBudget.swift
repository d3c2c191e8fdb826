/// Adds up the sizes that an input expands to, so that a whole that is too large is never built.
package struct ByteBudget: Sendable {
    package let limit: Int
    private let minimumPart: Int
    private var spent = 0

    /// Creates a budget; each part counts as at least `minimumPart` bytes, to cover its overhead.
    package init(_ limit: Int, minimumPart: Int = 0) {
        self.limit = limit
        self.minimumPart = minimumPart
    }

    package var remaining: Int { max(0, limit - spent) }

    /// Counts a part, and returns whether all parts so far are within the limit.
    package mutating func spend(_ bytes: Int) -> Bool {
        spent += max(bytes, minimumPart)
        return spent <= limit
    }
}

// Truncation of strings to a size limit.

extension String {
    /// At most `limit` bytes, cut between characters and marked with `…`.
    package func truncated(to limit: Int) -> String {
        guard utf8.count > limit else { return self }
        var remaining = limit - "…".utf8.count
        guard remaining >= 0 else { return "" }
        return prefix {
            remaining -= $0.utf8.count
            return remaining >= 0
        } + "…"
    }
}

// Truncation of strings to a size limit.

extension String {
    /// At most `limit` bytes, cut between characters and marked with `…`.
    package func cut(to limit: Int) -> String {
        guard utf8.count > limit else { return self }
        var room = limit - "…".utf8.count
        guard room >= 0 else { return "" }
        return prefix {
            room -= $0.utf8.count
            return room >= 0
        } + "…"
    }
}

// Cuts a list into batches.

extension Array {
    /// Consecutive slices of at most `size` elements, which keep their indices.
    package func slices(ofAtMost size: Int) -> [ArraySlice<Element>] {
        stride(from: 0, to: count, by: size).map { self[$0...].prefix(size) }
    }
}

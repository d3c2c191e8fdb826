// Small operations on values and collections that the standard library lacks.

/// Returns a copy of `original` with `change` applied.
package func modified<Subject>(_ original: Subject, _ change: (inout Subject) -> Void) -> Subject {
    var copy = original
    change(&copy)
    return copy
}

extension Sequence where Element: Hashable {
    /// The first occurrence of each element, in order.
    package var withoutDuplicates: [Element] {
        var seen: Set<Element> = []
        return filter { seen.insert($0).inserted }
    }
}

extension Collection {
    /// The collection, or `nil` if it is empty.
    package var nonEmpty: Self? { isEmpty ? nil : self }
}

extension Array {
    /// Consecutive slices of at most `size` elements, which keep their indices.
    package func slices(ofAtMost size: Int) -> [ArraySlice<Element>] {
        stride(from: 0, to: count, by: size).map { self[$0...].prefix(size) }
    }
}

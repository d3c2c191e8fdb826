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

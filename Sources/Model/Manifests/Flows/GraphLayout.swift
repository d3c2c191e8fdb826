// The layout of a job graph on a grid; pure.

internal import Vocabulary

extension JobGraph {
    /// A cell of the grid, counted from 0.
    package struct Place: Hashable, Sendable {
        package let column: Int
        package let row: Int
    }

    /// Places each job one column after its last upstream job, as close to their rows as possible.
    ///
    /// - Complexity: O((jobs + edges) · log jobs).
    package func places() -> [String: Place] {
        var places: [String: Place] = [:]
        var cells = FreeCells()
        for name in order {
            let before = members[name]?.job.spec.flow.after.keys.compactMap { places[$0] } ?? []
            places[name] = cells.take(
                in: before.map { $0.column + 1 }.max() ?? 0,
                from: before.map(\.row).min() ?? 0
            )
        }
        return places
    }
}

/// Finds the first free row of a column without walking over all that are taken.
///
/// - SeeAlso: Tarjan and van Leeuwen, "Worst-case analysis of set union algorithms", 1984: path
///   compression.
private struct FreeCells {
    /// For each taken cell, a later row of its column with no free one before it.
    private var laterRows: [JobGraph.Place: Int] = [:]

    mutating func take(in column: Int, from row: Int) -> JobGraph.Place {
        var place = JobGraph.Place(column: column, row: row)
        var passed: [JobGraph.Place] = []
        while let later = laterRows[place] {
            passed.append(place)
            place = JobGraph.Place(column: column, row: later)
        }
        for taken in passed + [place] { laterRows[taken] = place.row + 1 }
        return place
    }
}

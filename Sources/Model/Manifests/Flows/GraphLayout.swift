// The layout of a job graph on a grid; pure.

internal import Vocabulary

extension JobGraph {
    /// A cell of the grid, counted from 0.
    package struct Place: Hashable, Sendable {
        package let column: Int
        package let row: Int
    }

    /// Places each job one column to the right of its rightmost upstream job.
    ///
    /// It takes the first free row at or below that of its topmost upstream job.
    ///
    /// - Complexity: O((jobs + edges) · log jobs).
    package func layout() -> [String: Place] {
        var layout: [String: Place] = [:]
        var cells = FreeCells()
        for name in order {
            let upstream = members[name]?.job.spec.flow.after.keys.compactMap { layout[$0] } ?? []
            layout[name] = cells.occupy(
                in: upstream.map { $0.column + 1 }.max() ?? 0,
                from: upstream.map(\.row).min() ?? 0
            )
        }
        return layout
    }
}

/// Finds the first free row of a column without walking over all that are taken.
///
/// - SeeAlso: Tarjan and van Leeuwen, "Worst-case analysis of set union algorithms", 1984: path
///   compression.
private struct FreeCells {
    /// For each taken cell, a later row of its column with no free one before it.
    private var laterRows: [JobGraph.Place: Int] = [:]

    mutating func occupy(in column: Int, from row: Int) -> JobGraph.Place {
        var cell = JobGraph.Place(column: column, row: row)
        var passed: [JobGraph.Place] = []
        while let later = laterRows[cell] {
            passed.append(cell)
            cell = JobGraph.Place(column: column, row: later)
        }
        for taken in passed + [cell] { laterRows[taken] = cell.row + 1 }
        return cell
    }
}

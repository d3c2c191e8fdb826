// Suggestions for misspelled names, by edit distance.

extension String {
    /// Returns the nearest name that is at most two edits away, preferring the first in a tie.
    ///
    /// The longer name must be two letters longer than the distance: `ab` is not near `ax`.
    package func nearest(among names: [String]) -> String? {
        names.map { (name: $0, distance: editDistance(to: $0)) }
            .filter { $0.distance <= 2 && $0.distance < Swift.max(count, $0.name.count) - 1 }
            .min { $0.distance < $1.distance }?.name
    }

    /// Letters to insert, delete, replace or swap with their neighbour to get from here to `other`.
    ///
    /// - Complexity: O(n·m); words beyond 64 letters count as far away.
    /// - SeeAlso: Damerau, "A technique for computer detection and correction of spelling errors",
    ///   1964, in the restricted form called optimal string alignment.
    package func editDistance(to other: String) -> Int {
        // A long word is compared with many names, so avoid splitting it into characters each time.
        let longest = Swift.max(utf8.count, other.utf8.count)
        let letterLimit = 64
        guard longest <= letterLimit * 4 else { return longest }
        let left = Array(self)
        let right = Array(other)
        let letters = Swift.max(left.count, right.count)
        guard letters <= letterLimit else { return letters }
        var twoBack: [Int] = []
        var previous = Array(0...right.count)
        for row in 0..<left.count {
            var current = [row + 1]
            for column in 0..<right.count {
                let cost = left[row] == right[column] ? 0 : 1
                let insertionOrDeletion = Swift.min(previous[column + 1], current[column]) + 1
                var best = Swift.min(insertionOrDeletion, previous[column] + cost)
                if row > 0, column > 0, left[row] == right[column - 1],
                    left[row - 1] == right[column]
                {
                    best = Swift.min(best, twoBack[column - 1] + 1)
                }
                current.append(best)
            }
            twoBack = previous
            previous = current
        }
        return previous[right.count]
    }
}

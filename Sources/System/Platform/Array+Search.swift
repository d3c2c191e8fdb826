// Binary search in a sorted array.

extension Array {
    /// The first index whose element satisfies `belongsAfter`, in an array sorted by it.
    package func partitioningIndex(where belongsAfter: (Element) -> Bool) -> Int {
        var low = startIndex
        var high = endIndex
        while low < high {
            let middle = (low + high) / 2
            if belongsAfter(self[middle]) { high = middle } else { low = middle + 1 }
        }
        return low
    }
}

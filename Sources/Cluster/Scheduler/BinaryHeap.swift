/// A priority queue with the smallest element first; equal elements come out in any order.
///
/// - SeeAlso: Williams, "Algorithm 232: Heapsort", 1964.
struct BinaryHeap<Element: Comparable & Sendable>: Sendable {
    private var elements: [Element] = []

    init(_ elements: [Element] = []) {
        // A sorted array is a valid heap.
        self.elements = elements.sorted()
    }

    var isEmpty: Bool { elements.isEmpty }
    var count: Int { elements.count }
    var first: Element? { elements.first }

    /// Whether so few of the elements are `live` that rebuilding the heap from them is worth it.
    func isMostlyStale(live: Int) -> Bool { count > 64 && count > 4 * live }

    mutating func insert(_ element: Element) {
        elements.append(element)
        var index = elements.count - 1
        while index > 0, elements[index] < elements[(index - 1) / 2] {
            elements.swapAt(index, (index - 1) / 2)
            index = (index - 1) / 2
        }
    }

    mutating func popFirst() -> Element? {
        guard let first = elements.first else { return nil }
        let last = elements.removeLast()
        guard !elements.isEmpty else { return first }
        elements[0] = last
        var index = 0
        while true {
            var smallest = index
            for child in (2 * index + 1)...(2 * index + 2)
            where child < elements.count && elements[child] < elements[smallest] {
                smallest = child
            }
            guard smallest != index else { return first }
            elements.swapAt(index, smallest)
            index = smallest
        }
    }

    /// The elements in no particular order.
    var all: [Element] { elements }

    /// The heap's memory use in bytes.
    var footprint: Int { elements.capacity * MemoryLayout<Element>.stride }
}

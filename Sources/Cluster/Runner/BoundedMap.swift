internal import Vocabulary

/// A dictionary that keeps only the `limit` most recently added entries.
struct BoundedMap<Value> {
    let limit: Int
    private(set) var values: [RunID: Value] = [:]
    private(set) var order: ArraySlice<RunID> = []

    /// The value for `run`; assigning `nil` is ignored, and does not remove it.
    subscript(run: RunID) -> Value? {
        get { values[run] }
        set {
            guard let newValue else { return }
            if values.updateValue(newValue, forKey: run) == nil { order.append(run) }
            if order.count > limit { values[order.removeFirst()] = nil }
        }
    }
}

// Expands repeated filters into a union of queries: `--job a --job b` matches either job.

internal import API
internal import Vocabulary

extension Array where Element: Payload {
    /// Returns a copy of each query for each of `values` at `path`, or `self` if there are none.
    func varying<Filter>(_ path: WritableKeyPath<Element, Filter?>, over values: [Filter]) -> Self {
        guard !values.isEmpty else { return self }
        return flatMap { query in
            values.map { value in modified(query) { $0[keyPath: path] = value } }
        }
    }
}

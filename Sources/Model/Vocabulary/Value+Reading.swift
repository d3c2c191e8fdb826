// Convenience accessors for documents that were validated when they were written.

extension Value {
    /// Returns the strings in the list `name`; a single string counts as a list of one.
    package func texts(_ name: String) -> [String] {
        self[name]?.string.map { [$0] } ?? items(name).compactMap(\.string)
    }

    package func items(_ name: String) -> [Value] { self[name]?.array ?? [] }

    /// Returns the value of the member `name` if it is an integer.
    package func count(_ name: String) -> Int? { self[name]?.integer.map { Int($0) } }

    package func duration(_ name: String) -> Duration? {
        self[name]?.string.flatMap(DurationText.parse)
    }

    /// Returns the entries of the string mapping `name`, sorted by key.
    package func pairs(_ name: String) -> [(name: String, value: String)] {
        (self[name]?.object ?? [:]).map { ($0, $1.string ?? "") }.sorted { $0.name < $1.name }
    }

    /// Returns the value at a path such as `messages.0.status`, as a string.
    package func text(at path: String) -> String? {
        let found = path.split(separator: ".").reduce(Optional(self)) { value, step in
            value?[String(step)] ?? UInt16(step).flatMap { value?.array?.dropFirst(Int($0)).first }
        }
        return found?.string ?? found?.integer.map(String.init) ?? found?.bool.map(String.init)
    }

    /// Returns a mapping without the members that are null, false, or an empty string or list.
    package static func sparse(_ members: [String: Value]) -> Self {
        .object(members.filter { ![.null, "", [], false].contains($1) })
    }
}

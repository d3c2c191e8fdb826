package import Vocabulary

/// The raw members that an `Owner` is being decoded from, for rules that involve several fields.
///
/// Fields are identified by key path, so that each name is spelt only in its table. A lookup takes
/// O(fields), so a rule that runs for every stored job should check the decoded document first.
package struct MappingMembers<Owner: Document> {
    package let location: DocumentLocation
    private let given: [String: Value]
    /// The names of the members that are present but were not decoded.
    var unread: [String] = []

    init(_ given: [String: Value], at location: DocumentLocation) {
        self.given = given
        self.location = DocumentLocation(location.pointer, in: location.context)
    }

    /// Reuses the members of `other`, whose type has its fields in the same mapping.
    package init<Other>(_ other: MappingMembers<Other>) {
        given = other.given
        location = other.location
        unread = other.unread
    }

    /// The raw value under `name`; `null` is treated as absent.
    package subscript(name: String) -> Value? {
        guard let value = given[name] else { return nil }
        if case .null = value { return nil }
        return value
    }

    package subscript(path: PartialKeyPath<Owner>) -> Value? { self[Owner.name(of: path)] }

    /// Whether the field at `path` is present.
    package func has(_ path: PartialKeyPath<Owner>) -> Bool { self[path] != nil }

    /// Whether an already processed field is present and was decoded.
    package func isRead(_ path: PartialKeyPath<Owner>) -> Bool { isRead(Owner.name(of: path)) }

    /// Whether the already processed field `name` is present and was decoded.
    package func isRead(_ name: String) -> Bool { self[name] != nil && !unread.contains(name) }

    /// Returns the location of a field, whether or not it is present.
    package func location(of path: PartialKeyPath<Owner>) -> DocumentLocation {
        location[Owner.name(of: path)]
    }

    package func report(_ path: PartialKeyPath<Owner>, _ reason: Reason) {
        location(of: path).report(reason)
    }

    /// Reports an error for each of these fields that is absent or empty.
    package func require(_ paths: [PartialKeyPath<Owner>]) { require(names: paths.map(Owner.name)) }

    func require(names: [String]) {
        for name in names where [nil, "", []].contains(self[name]) {
            location[name].report(Reasons.validation.fieldMissing(names.joined(separator: ", ")))
        }
    }
}

internal import Vocabulary

/// The names that a mapping may have, and the nearest of them to a mistyped one.
package struct KnownNames: Sendable {
    private let ordered: [String]
    private let all: Set<String>
    private let fields: [FieldDescription]
    private var namesBySynonym: [String: String] = [:]
    /// Specific advice for some names that are not fields of this mapping.
    var advice: [String: Reason] = [:]

    /// For a mapping with many fields: those that most people need, and a list of the others.
    var groups: (common: [String], others: String)?

    /// Creates the set; each name gets the synonyms of the field of that name in `fields`.
    package init(_ names: [String], like fields: [FieldDescription] = []) {
        ordered = names
        all = Set(names)
        self.fields = fields
        for field in fields where all.contains(field.name) {
            for synonym in field.synonyms { namesBySynonym[synonym] = field.name }
        }
    }

    /// The names of `fields`, with their synonyms.
    package init(of fields: [FieldDescription]) {
        self.init(fields.map(\.name), like: fields)
    }

    package func contains(_ name: String) -> Bool { all.contains(name) }

    /// Returns the known name that was most likely meant by `unknownName`, or `nil`.
    package func nearest(to unknownName: String) -> String? {
        let plain = String(unknownName.lowercased().map { $0 == "-" || $0 == " " ? "_" : $0 })
        if let meant = namesBySynonym[plain] { return meant }
        let nearest = ordered.map { (distance: plain.editDistance(to: $0), name: $0) }
            .min { ($0.distance, $0.name) < ($1.distance, $1.name) }
        // Allow one edit for every three characters, but at least one and at most three.
        guard let nearest, nearest.distance <= max(1, min(3, plain.count / 3)) else { return nil }
        return nearest.name
    }

    var joinedNames: String { ordered.joined(separator: ", ") }

    /// The error for `unknownName`; with `listsFields`, it lists the known names if none is near.
    func unknownFieldError(of unknownName: String, listsFields: Bool) -> Reason {
        if let reason = advice[unknownName] { return reason }
        let near = nearest(to: unknownName) ?? nestedPath(of: unknownName)
        let isListed = listsFields && near == nil
        return Reasons.validation.unknownField(
            unknownName.forDisplay,
            near,
            isListed ? groups?.common ?? ordered : [],
            isListed ? groups?.others : nil
        )
    }

    /// The path of the first match for `unknownName` one level down, as in `shell.environment`.
    private func nestedPath(of unknownName: String) -> String? {
        for outer in fields where all.contains(outer.name) {
            let inner = outer.shape.fields.first {
                $0.name == unknownName || $0.synonyms.contains(unknownName)
            }
            if let inner { return "\(outer.name).\(inner.name)" }
        }
        return nil
    }
}

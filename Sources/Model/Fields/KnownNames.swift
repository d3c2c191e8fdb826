// "Did you mean …?": the known name nearest to a mistyped one.

internal import Vocabulary

/// The names that a mapping may have.
package struct KnownNames: Sendable {
    private let ordered: [String]
    private let all: Set<String>
    private let fields: [FieldDescription]
    /// The name that each synonym stands for.
    private var meanings: [String: String] = [:]
    /// Specific advice for some names that are not fields of this mapping.
    var advice: [String: Reason] = [:]

    /// Creates the set; each name gets the synonyms of the field of that name in `fields`.
    package init(_ names: [String], like fields: [FieldDescription] = []) {
        ordered = names
        all = Set(names)
        self.fields = fields
        for field in fields where all.contains(field.name) {
            for synonym in field.synonyms { meanings[synonym] = field.name }
        }
    }

    /// The names of `fields`, with their synonyms.
    package init(of fields: [FieldDescription]) {
        self.init(fields.map(\.name), like: fields)
    }

    package func contains(_ name: String) -> Bool { all.contains(name) }

    /// Returns the known name that was most likely meant by `stranger`, or `nil`.
    package func nearest(to stranger: String) -> String? {
        let plain = String(stranger.lowercased().map { $0 == "-" || $0 == " " ? "_" : $0 })
        if let meant = meanings[plain] { return meant }
        let nearest = ordered.map { (distance: plain.editDistance(to: $0), name: $0) }
            .min { ($0.distance, $0.name) < ($1.distance, $1.name) }
        guard let nearest, nearest.distance <= max(1, min(3, plain.count / 3)) else { return nil }
        return nearest.name
    }

    var inWords: String { ordered.joined(separator: ", ") }

    func fault(of stranger: String) -> Reason {
        if let reason = advice[stranger] { return reason }
        let near = nearest(to: stranger) ?? nestedPath(of: stranger)
        return Reasons.faults.unknownField(stranger.inMessage, near, near == nil ? ordered : [])
    }

    /// Returns the path of the first match for `stranger` one level down, as in
    /// `shell.environment`.
    private func nestedPath(of stranger: String) -> String? {
        for outer in fields where all.contains(outer.name) {
            let inner = outer.shape.fields.first {
                $0.name == stranger || $0.synonyms.contains(stranger)
            }
            if let inner { return "\(outer.name).\(inner.name)" }
        }
        return nil
    }
}

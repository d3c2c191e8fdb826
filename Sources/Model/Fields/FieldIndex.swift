// What a table works out once, so that reading costs by what a document has.

internal import Vocabulary

/// Finds the fields of a table by name and by property.
final class FieldIndex: Sendable {
    let descriptions: [FieldDescription]
    private let paths: [(any AnyKeyPath & Sendable)?]
    private let places: [String: [Int]]
    /// For each field, whether it has its turn also where it is left out.
    private let isAlwaysDue: [Bool]

    init<Owner>(_ fields: [Field<Owner>]) {
        descriptions = fields.map { $0.description }
        paths = fields.map { $0.path }
        places = Dictionary(grouping: fields.indices) { fields[$0].name }
        isAlwaysDue = fields.map {
            $0.absence != nil || !$0.rules.isEmpty || $0.description.presence == .required
        }
    }

    /// The places of the fields that matter to a mapping with `names`, in order.
    func turns(for names: Dictionary<String, Value>.Keys) -> [Int] {
        var isDue = isAlwaysDue
        for name in names {
            for place in places[name] ?? [] { isDue[place] = true }
        }
        return isDue.indices.filter { isDue[$0] }
    }

    func name(of path: AnyKeyPath) -> String? {
        paths.firstIndex { $0.map { $0 == path } ?? false }.map { descriptions[$0].name }
    }
}

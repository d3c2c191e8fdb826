internal import Vocabulary

/// Finds a table's fields by name and property, so that decoding costs only what a document has.
final class FieldIndex: Sendable {
    let descriptions: [FieldDescription]
    private let paths: [(any AnyKeyPath & Sendable)?]
    private let indicesByName: [String: [Int]]
    /// For each field, whether it must be processed even when it is omitted.
    private let isAlwaysProcessed: [Bool]

    init<Owner>(_ fields: [Field<Owner>]) {
        descriptions = fields.map { $0.description }
        paths = fields.map { $0.path }
        indicesByName = Dictionary(grouping: fields.indices) { fields[$0].name }
        isAlwaysProcessed = fields.map {
            $0.missingError != nil || !$0.rules.isEmpty || $0.description.presence == .required
        }
    }

    /// Returns the indices of the fields to process for a mapping with `names`, in order.
    func indicesToProcess(for names: Dictionary<String, Value>.Keys) -> [Int] {
        var isProcessed = isAlwaysProcessed
        for name in names {
            for index in indicesByName[name] ?? [] { isProcessed[index] = true }
        }
        return isProcessed.indices.filter { isProcessed[$0] }
    }

    func name(of path: AnyKeyPath) -> String? {
        paths.firstIndex { $0.map { $0 == path } ?? false }.map { descriptions[$0].name }
    }
}

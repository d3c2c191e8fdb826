// Derives from a schema which fields a parser reads as strings, and how a writer orders keys.
//
// Without this, a parser would read `VERSION: 2.0` as the number 2. A `Shape` is a value's schema.

package import Vocabulary

extension TextFields {
    /// Collects the names of the `fields` that hold strings, and adds the names in `others`.
    ///
    /// Parsers match by name alone, so a name that takes a number or Boolean anywhere is excluded.
    package init(among fields: [FieldDescription], and others: Set<String> = []) {
        func names(_ shapes: (Shape) -> [Shape]) -> Set<String> {
            let texts = fields.filter { shapes($0.shape).contains(where: \.isText) }
            let numbers = fields.filter { shapes($0.shape).contains(where: \.isNumberOrFlag) }
            return Set(texts.map(\.name)).subtracting(numbers.map(\.name))
        }
        let data = fields.filter { if case .data = $0.shape { true } else { false } }
        self.init(
            single: names(\.choices).union(others),
            several: names(\.entries),
            data: Set(data.map(\.name))
        )
    }
}

extension KeyOrder {
    /// The order of the fields in `shape`, at every depth; arbitrary keys sort alphabetically.
    package init(_ shape: Shape) {
        let isMap = shape.choices.contains { if case .map = $0 { true } else { false } }
        let entry = Shape.oneOf(shape.entries)
        let fields = isMap ? [] : shape.fields + entry.fields
        self.init(fields.map(\.name)) { key, _ in
            Self(isMap ? entry : fields.first { $0.name == key }?.shape ?? .data)
        }
    }
}

extension Shape {
    fileprivate var isText: Bool {
        switch self {
        case .text, .scalar: true
        case .word, .phrase, .flag, .integer, .number, .duration, .size, .instant, .null, .data,
            .list, .map, .mapping, .variants, .oneOf, .named, .patch:
            false
        }
    }

    fileprivate var isNumberOrFlag: Bool {
        switch self {
        case .flag, .integer, .number, .size: true
        case .text, .scalar, .word, .phrase, .duration, .instant, .null, .data, .list, .map,
            .mapping, .variants, .oneOf, .named, .patch:
            false
        }
    }
}

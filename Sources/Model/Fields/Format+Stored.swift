// The formats of Rota's internal data, which have no bounds and are decoded leniently.

extension Format<String> {
    package static var anyText: Self { .text(bytes: .max) }
}

extension Format<Int> {
    package static var anyInteger: Self { .integer(in: Int.min...Int.max) }
}

extension Format<[String]> {
    /// Any number of strings; a single string is read as a list of one.
    package static var anyStrings: Self { .oneOrMore(count: .max, bytes: .max) }
}

extension Format {
    /// Returns a format for another type, using a conversion that cannot fail.
    package func mapped<Other>(
        _ convert: @escaping @Sendable (Content) -> Other,
        back: @escaping @Sendable (Other) -> Content
    ) -> Format<Other> {
        converted({ content, _ in convert(content) }, back: back)
    }

    /// Returns a format that substitutes `fallback` for a value that cannot be decoded.
    package func otherwise(_ fallback: Content) -> Self where Content: Sendable {
        reading { read($0, $1) ?? fallback }
    }
}

extension Format where Content: Document {
    /// The table's mapping, with `defaults` supplying everything that cannot be decoded.
    package static func document(defaults: Content) -> Self {
        let table = Content.table
        return table.format.reading { table.read($0, at: $1, over: defaults)?.document ?? defaults }
    }
}

// Fields of the records that only Rota reads, which need no help text.

internal import Fields

extension Field {
    /// Creates a field that is omitted while its property has its default.
    init<Content>(stored name: String, _ path: Path<Content>, _ format: Format<Content>)
    where Content: Equatable & Sendable {
        self.init(name, path, format, help: "")
    }

    /// Creates a field that is omitted while its property is `nil`.
    init<Content: Sendable>(stored name: String, _ path: Path<Content?>, _ format: Format<Content>)
    {
        self.init(name, path, format, help: "")
    }
}

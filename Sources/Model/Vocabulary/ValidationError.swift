// The error of the parsers for templates, patterns and connection strings.

/// The reason why a string is invalid, with a suggested fix.
package struct ValidationError: Error, Equatable, Sendable {
    package let detail: String

    package init(detail: String) {
        self.detail = detail
    }
}

/// Why a template, pattern, connection string or other text is invalid, with a suggested fix.
package struct ValidationError: Error, Equatable, Sendable {
    package let detail: String

    package init(detail: String) {
        self.detail = detail
    }
}

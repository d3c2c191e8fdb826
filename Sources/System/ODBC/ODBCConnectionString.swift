/// A connection string and the password that completes it; its description has no password.
package struct ODBCConnectionString: Equatable, Sendable, CustomStringConvertible {
    package let description: String
    let password: String?

    /// - Parameters:
    ///   - text: `KEY=VALUE;…`, or just a data source name.
    ///   - password: The password to add as `PWD`, or `nil` if none is needed.
    package init(_ text: String, password: String? = nil) {
        description = text.contains("=") ? text : "DSN=\(text)"
        self.password = password
    }

    /// The full connection string for the driver manager, including the password.
    ///
    /// - SeeAlso: ODBC Programmer's Reference, `SQLDriverConnect`, on braces.
    var withPassword: String {
        guard let password else { return description }
        let end = description.hasSuffix(";") ? "" : ";"
        return description + end + "PWD={" + password.replacing("}", with: "}}") + "}"
    }
}

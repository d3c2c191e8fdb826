// The validation rules for shell task fields, shared by the writers and readers of specs.

extension ShellTask {
    /// The limits for user-written fields.
    package enum Limits {
        package static let commandBytes = 65_536
        package static let pathBytes = 4_096
        package static let variables = 256
        package static let variableBytes = 65_536
        package static let inputBytes = 1 << 20
        package static let userBytes = 64
    }

    /// Why `name` cannot name a variable of a task's environment, or `nil`.
    package static func validationError(ofVariable name: String) -> String? {
        let isPlain = name.utf8.allSatisfy { $0 == UInt8(ascii: "_") || $0.isLetterOrDigit }
        guard let first = name.utf8.first, isPlain, !first.isDigit else {
            let shown = String(name.unicodeScalars.prefix(String.quotedLength)).escapingInvisibles
            let dots = name.unicodeScalars.count > String.quotedLength ? "…" : ""
            return """
                "\(shown)\(dots)" is not a valid variable name; use letters, digits and _, and do \
                not start with a digit
                """
        }
        return name.hasPrefix("ROTA_")
            ? "names that start with ROTA_ are reserved; choose another" : nil
    }

    /// Whether `name` is a valid user name.
    ///
    /// Numeric IDs are refused, because one could mean a different user on each node.
    ///
    /// - SeeAlso: useradd(8), "Caveats".
    package static func isUser(_ name: String) -> Bool {
        guard let first = name.utf8.first, name.utf8.count <= Limits.userBytes else { return false }
        return name.utf8.allSatisfy { "_-.".utf8.contains($0) || $0.isLetterOrDigit }
            && (first == UInt8(ascii: "_") || first.isLetter)
    }
}

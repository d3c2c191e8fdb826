internal import Vocabulary

/// The keywords of DDL statements, before which MySQL, MariaDB, Oracle and others commit.
///
/// - SeeAlso: MySQL 8.0, "Statements That Cause an Implicit Commit".
enum DDLKeywords {
    private static let keywords: Set = [
        "ALTER", "ANALYZE", "COMMENT", "CREATE", "DROP", "FLUSH", "GRANT", "LOCK", "OPTIMIZE",
        "RENAME", "REPAIR", "REVOKE", "TRUNCATE",
    ]

    /// The first DDL keyword that begins one of the statements in `text`.
    static func first(in text: String) -> String? {
        text.split(separator: ";").lazy
            .map { String($0.trimmed.prefix(while: \.isLetter)).uppercased() }
            .first(where: keywords.contains)
    }
}

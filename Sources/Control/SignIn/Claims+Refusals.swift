// Explains a refused single sign-on, both to the user and to an admin.

internal import Vocabulary

extension Claims {
    /// The maximum number of groups shown on an error page.
    private static let groupsOnPage = 20
    /// Groups per line; with ``groupLength``, this keeps a line within the audit log's limit.
    private static let groupsInLine = 5
    private static let groupLength = 90
    /// The maximum number of groups logged, which is the most that Entra ID sends.
    private static let groupsInLogs = 200

    /// The error for a user who matches no `oidc-role`.
    var noRole: Problem {
        let sent =
            if groupsClaim == "email", verifiedAddress == nil {
                Problems.signIn.sentNoAddress()
            } else if let groups, !groups.isEmpty {
                Problems.signIn.sentGroups(Self.quoted(groups, limit: Self.groupsOnPage))
            } else {
                Problems.signIn.sentNoGroups(groupsClaim)
            }
        return Problems.signIn.noGroupHasRole(userName, sent)
    }

    /// Diagnostic lines for an admin: the subject, the groups, and only the names of other claims.
    var details: [String] {
        let shown = Self.quoted(groups ?? [], limit: Self.groupsInLogs)
        let lines = stride(from: 0, to: shown.count, by: Self.groupsInLine).map {
            "groups: " + shown[$0...].prefix(Self.groupsInLine).joined(separator: ", ")
        }
        let about = ["subject: \(subject)", "claims: \(names.joined(separator: ", "))"]
        return about.map { String($0.unicodeScalars.prefix(500)).sanitized }
            + (lines.isEmpty ? ["groups: none"] : lines)
    }

    private static func quoted(_ groups: [String], limit: Int) -> [String] {
        let shown = groups.prefix(limit).map {
            String($0.unicodeScalars.prefix(groupLength)).quoted
        }
        return groups.count > limit ? shown + ["and \(groups.count - limit) more"] : shown
    }
}

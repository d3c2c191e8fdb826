// Why somebody whom the provider knows is not let in: for him, and for an admin.

internal import Vocabulary

extension Claims {
    /// How many groups a page names.
    private static let groupsOnPage = 20
    /// With ``groupLength``, a line stays within what the audit log keeps of one.
    private static let groupsInLine = 5
    private static let groupLength = 90
    /// As many as Entra ID sends at most.
    private static let groupsInLogs = 200

    /// The refusal of somebody whose groups the provider has left out.
    var tooManyGroups: Problem {
        Problem(
            .notAllowed,
            "\(userName) is in too many groups: the provider has sent none of them.",
            hint: """
                Ask an admin to have it send only the groups that are assigned to the application, \
                or to use its app roles with oidc-groups-claim = roles
                """
        )
    }

    /// The refusal of somebody whom no `oidc-role` names.
    var noRole: Problem {
        let sent =
            if groupsClaim == "email", verifiedAddress == nil {
                "no verified address"
            } else if let groups, !groups.isEmpty {
                Self.quoted(groups, limit: Self.groupsOnPage).joined(separator: ", ")
            } else {
                "no groups in the claim \(groupsClaim)"
            }
        return Problem(
            .notAllowed,
            "No group of \(userName) has a role here. The provider has sent \(sent).",
            hint: "Ask an admin; the masters' settings are oidc-role and oidc-groups-claim"
        )
    }

    /// Lines that tell an admin who it was and what came; of other claims only the names.
    var details: [String] {
        let shown = Self.quoted(groups ?? [], limit: Self.groupsInLogs)
        let lines = stride(from: 0, to: shown.count, by: Self.groupsInLine).map {
            "groups: " + shown[$0...].prefix(Self.groupsInLine).joined(separator: ", ")
        }
        let about = ["subject: \(subject)", "claims: \(names.joined(separator: ", "))"]
        return about.map { String($0.unicodeScalars.prefix(500)).plain }
            + (lines.isEmpty ? ["groups: none"] : lines)
    }

    private static func quoted(_ groups: [String], limit: Int) -> [String] {
        let shown = groups.prefix(limit).map {
            String($0.unicodeScalars.prefix(groupLength)).quoted
        }
        return groups.count > limit ? shown + ["and \(groups.count - limit) more"] : shown
    }
}

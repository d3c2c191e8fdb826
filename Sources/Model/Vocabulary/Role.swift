// The roles of users and tokens.

/// A permission level; from `reader` on, each includes the permissions of the one before it.
package enum Role: Int, Comparable, CaseIterable, Sendable {
    /// For tokens that may only read a backup of the cluster.
    case backup = -2
    /// For tokens that may only take one app's work, and can read nothing.
    case worker = -1
    case reader
    /// May start, kill, pause and drain.
    case `operator`
    /// May also change jobs.
    case editor
    case admin

    /// The roles that users can have.
    package static let allCases: [Self] = [.reader, .operator, .editor, .admin]
    package static let tokenRoles = allCases + [.worker, .backup]

    /// Parses the name of a role that a token can have, which includes `worker` and `backup`.
    package init?(tokenWord word: String) {
        guard let role = Self.tokenRoles.first(where: { $0.word == word }) else { return nil }
        self = role
    }

    /// Parses the name of a role that a user can have, which excludes those two.
    package init?(word: String) {
        guard let role = Self.allCases.first(where: { $0.word == word }) else { return nil }
        self = role
    }

    package var word: String { "\(self)" }

    package static func < (lhs: Self, rhs: Self) -> Bool { lhs.rawValue < rhs.rawValue }
}

extension Problem {
    /// Returns the refusal for the caller `name`, whose role is insufficient.
    package static func roleRequired(
        _ needed: Role,
        ofCluster isOfCluster: Bool,
        _ name: String,
        is role: Role,
        in tenant: String
    ) -> Self {
        guard isOfCluster else {
            return Problems.general.roleTooLow(name, role.word, needed.word)
        }
        return Problems.general.clusterRoleNeeded(name, role.word, tenant, needed.word)
    }
}

// The query parameters and body fields that a route accepts.

internal import API

/// A query parameter that a route accepts.
package struct Parameter: Equatable, Sendable, ExpressibleByStringLiteral {
    package enum Form: Equatable, Sendable {
        /// A string, given at most once.
        case text
        /// `1`, `true`, `0` or `false`, given at most once.
        case toggle
        /// A list of values, separated by commas or given by repeating the parameter.
        case list
        /// A tenant, or `*` for all that the caller may see; only for listings.
        case tenants
    }

    package let name: String
    package let form: Form

    private init(_ name: String, _ form: Form) {
        self.name = name
        self.form = form
    }

    package init(stringLiteral name: String) {
        self.init(name, .text)
    }

    package static func toggle(_ name: String) -> Self { Self(name, .toggle) }
    package static func list(_ name: String) -> Self { Self(name, .list) }
    package static let tenants = Self("tenant", .tenants)
    /// The dry-run parameter, which reports the effect of a change without making it.
    package static let dryRun = Self.toggle(DryRunQuery.name)
}

/// Describes the request body that a route accepts.
package struct BodyRule: Equatable, Sendable, ExpressibleByArrayLiteral {
    /// The allowed fields of the JSON object; `nil` if the route parses the bytes itself.
    package let members: [String]?
    /// Unsupported fields that a client might expect, each with the reason.
    package let unsupported: [String: String]

    private init(members: [String]?, unsupported: [String: String] = [:]) {
        self.members = members
        self.unsupported = unsupported
    }

    package init(arrayLiteral members: String...) {
        self.init(members: members)
    }

    /// A raw body, which the route parses itself.
    package static let bytes = Self(members: nil)

    package static func only(_ members: [String], not unsupported: [String: String]) -> Self {
        Self(members: members, unsupported: unsupported)
    }
}

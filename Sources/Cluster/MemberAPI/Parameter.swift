// What a route may be asked beside its path: parameters behind the `?`, and members of the body.

internal import API

/// One parameter that a route knows.
package struct Parameter: Equatable, Sendable, ExpressibleByStringLiteral {
    package enum Form: Equatable, Sendable {
        /// Said once.
        case text
        /// `1` or `true`, `0` or `false`; said once.
        case toggle
        /// Words that add up: behind commas, or in the parameter said again.
        case words
        /// A tenant, or `*` for all that the caller may see; of lists only.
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
    package static func words(_ name: String) -> Self { Self(name, .words) }
    package static let tenants = Self("tenant", .tenants)
    /// Whether to answer what a change would come to, and change nothing.
    package static let trial = Self.toggle(TrialQuery.name)
}

/// What a route takes as the body of a request.
package struct BodyRule: Equatable, Sendable, ExpressibleByArrayLiteral {
    /// The members of a JSON mapping; `nil`: the route reads the bytes by itself.
    package let members: [String]?
    /// Members that one might expect, each with why there is none.
    package let missing: [String: String]

    package init(_ members: [String]) {
        self.init(members: members)
    }

    private init(members: [String]?, missing: [String: String] = [:]) {
        self.members = members
        self.missing = missing
    }

    package init(arrayLiteral members: String...) {
        self.init(members: members)
    }

    package static let bytes = Self(members: nil)

    package static func only(_ members: [String], not missing: [String: String]) -> Self {
        Self(members: members, missing: missing)
    }
}

// Headers that carry a password or a token.

/// The headers whose values must not stand in the list, where every reader sees them.
///
/// - SeeAlso: RFC 9110, 11.6.2 and 11.7.2.
package enum CredentialHeader {
    /// Whether the header called `name` is one of them.
    package static func isOne(_ name: String) -> Bool {
        ["authorization", "proxy-authorization"].contains(name.lowercased())
    }

    /// Those of a job's `spec` whose values are written out, by name.
    package static func inClear(in spec: Value) -> [(name: String, value: String)] {
        (spec["http"]?.pairs("headers") ?? []).filter { name, value in
            isOne(name) && !value.isEmpty && ifValid { try TaskTemplate(value) }?.isPlain == true
        }
    }
}

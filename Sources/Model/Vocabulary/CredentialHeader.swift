/// The headers whose values must not be stored in the job list, where every reader can see them.
///
/// - SeeAlso: RFC 9110, 11.6.2 and 11.7.2.
package enum CredentialHeader {
    package static func matches(_ name: String) -> Bool {
        ["authorization", "proxy-authorization"].contains(name.lowercased())
    }

    /// Returns the credential headers in a job's `spec` that have literal values, sorted by name.
    package static func plaintextHeaders(in spec: Value) -> [(name: String, value: String)] {
        (spec["http"]?.pairs("headers") ?? []).filter { name, value in
            matches(name) && !value.isEmpty && ifValid { try TaskTemplate(value) }?.isPlain == true
        }
    }
}

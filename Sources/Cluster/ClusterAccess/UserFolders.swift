// Where Rota keeps the files of one user.

/// A user's folders.
///
/// - SeeAlso: XDG Base Directory Specification, 0.8.
package struct UserFolders: Sendable {
    package let configuration: String
    package let state: String

    /// The folders that the variables of `environment` name.
    ///
    /// `home`: The user's home folder by the host's list of users; it counts without `HOME`.
    package init(_ environment: [String: String], home: @autoclosure () -> String) {
        let home = environment["HOME"].flatMap { $0.isEmpty ? nil : $0 } ?? home()
        func base(_ variable: String, _ standard: String) -> String {
            // A relative path in the variable is to be ignored, says the specification.
            if let set = environment[variable], set.hasPrefix("/") { return "\(set)/rota" }
            return "\(home)/\(standard)/rota"
        }
        configuration = base("XDG_CONFIG_HOME", ".config")
        state = base("XDG_STATE_HOME", ".local/state")
    }

    /// Where the ``ContextFile`` is.
    package var contextFile: String { configuration + "/contexts.json" }
}

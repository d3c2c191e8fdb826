/// The folders in which Rota keeps the files of one user.
///
/// - SeeAlso: XDG Base Directory Specification, 0.8.
package struct UserFolders: Sendable {
    package let configuration: String
    package let state: String

    /// Resolves the folders from the variables in `environment`.
    ///
    /// `home` is the home folder from the host's user database, used if `HOME` is not set.
    package init(_ environment: [String: String], home: @autoclosure () -> String) {
        let home = environment["HOME"].flatMap { $0.isEmpty ? nil : $0 } ?? home()
        func base(_ variable: String, _ fallback: String) -> String {
            // The specification requires a relative path in the variable to be ignored.
            if let set = environment[variable], set.hasPrefix("/") { return "\(set)/rota" }
            return "\(home)/\(fallback)/rota"
        }
        configuration = base("XDG_CONFIG_HOME", ".config")
        state = base("XDG_STATE_HOME", ".local/state")
    }

    package var contextFile: String { configuration + "/contexts.json" }
}

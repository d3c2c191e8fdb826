/// The part of a tenant that a caller sees: the objects named `APP` or `APP/…`, or all objects.
///
/// Runs, incidents and statistics belong to the app of their job.
package struct AppFilter: Hashable, Sendable {
    package static let all = Self(nil)

    package let app: String?

    package init(_ app: String?) { self.app = app }

    package var isLimited: Bool { app != nil }

    package func admits(_ name: String) -> Bool {
        app.map { name == $0 || name.hasPrefix($0 + "/") } ?? true
    }

    /// Whether `selector` has only name patterns within the app; always true without an app.
    package func covers(_ selector: JobSelector) -> Bool {
        let terms = selector.included + selector.excluded
        guard isLimited else { return true }
        return !terms.isEmpty && terms.allSatisfy { $0.pattern.map { admits($0.text) } == true }
    }

    /// Whether the workers of the app `name` are selected; unlike objects, apps may have capitals.
    package func admitsWorkers(of name: String) -> Bool {
        app.map { $0.lowercased() == name.lowercased() } ?? true
    }
}

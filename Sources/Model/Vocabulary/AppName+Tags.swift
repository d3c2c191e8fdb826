// Parsing of the node tags that advertise which applications have workers at a node.
//
// The tag `app.NAME` holds the workers' highest build number, and `gone.NAME` the time at which the
// last one left. Outside the default tenant, `NAME` is written as `TENANT:NAME`.

extension AppName {
    /// Parses the tag by which a node says that it has, or had, an app's workers; otherwise `nil`.
    ///
    /// Such a tag holds a build number or a time, unlike a user's own tag such as `app.tier=web`.
    package init?(tag: String, value: String) {
        guard let dot = tag.firstIndex(of: ".") else { return nil }
        let qualified = tag[dot...].dropFirst()
        if let colon = qualified.lastIndex(of: ":") {
            self.init(String(qualified[colon...].dropFirst()), in: String(qualified[..<colon]))
        } else {
            guard Int(value) != nil || Instant(rfc3339: value) != nil else { return nil }
            self.init(String(qualified), in: ObjectKey.defaultTenant)
        }
        guard tag == self.tag || tag == goneTag else { return nil }
    }

    /// The highest build among the app's workers at a node with `tags`; `nil` if it has none.
    package func build(in tags: [String: String]) -> Int? { tags[tag].flatMap { Int($0) } }

    /// The highest build among the app's workers at nodes with these `tags`; 0 if they have none.
    package func newestBuild(in tags: some Sequence<[String: String]>) -> Int {
        tags.compactMap(build).max() ?? 0
    }
}

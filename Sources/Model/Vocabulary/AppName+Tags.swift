// Which app a node's tag speaks of.

extension AppName {
    /// The app whose ``tag`` or ``goneTag`` this is; `nil` for any other tag.
    ///
    /// A host's owner may have a tag such as `app.tier=web`: its value tells it apart.
    package init?(tag: String, value: String) {
        guard let dot = tag.firstIndex(of: ".") else { return nil }
        let qualified = tag[dot...].dropFirst()
        if let colon = qualified.lastIndex(of: ":") {
            self.init(String(qualified[colon...].dropFirst()), in: String(qualified[..<colon]))
        } else {
            guard Int(value) != nil || Instant(rfc3339: value) != nil else { return nil }
            self.init(String(qualified), in: "default")
        }
        guard tag == self.tag || tag == goneTag else { return nil }
    }
}

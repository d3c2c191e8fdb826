internal import API
internal import MemberAPI
internal import Vocabulary

/// A pagination cursor: the last name, prefixed by its tenant when all tenants are listed.
enum ListCursor {
    static func text(_ key: ObjectKey, _ call: Call) -> String {
        call.isForAllTenants ? "\(key.tenant):\(key.name)" : key.name
    }

    /// Parses the cursor of `page` into the key to continue after; `nil` for the first page.
    static func key(_ page: PageQuery, _ call: Call, _ kind: ObjectKind) -> ObjectKey? {
        guard let text = page.cursor else { return nil }
        // No name has a colon.
        guard call.isForAllTenants, let colon = text.lastIndex(of: ":") else {
            return ObjectKey(tenant: call.tenant, kind: kind, name: text)
        }
        let name = String(text[text.index(after: colon)...])
        return ObjectKey(tenant: String(text[..<colon]), kind: kind, name: name)
    }
}

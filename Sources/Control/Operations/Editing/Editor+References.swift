// Edits that name other objects, or take away what others name.

internal import Documents
internal import JobList
internal import LockLease
internal import Manifests
internal import Vocabulary

extension Editor {
    /// Refuses `edits` that name a channel or template which is not there.
    func checkReferences(_ edits: [ObjectEdit]) async throws(Problem) {
        let byKey = Dictionary(edits.map { ($0.key, $0) }) { first, _ in first }
        for edit in edits {
            guard let kind = edit.key.kind.manifestKind, let body = edit.body,
                let spec = (try? JSON.parse(body))?["spec"]
            else { continue }
            if kind.isMessageRule || spec["mailto"] != nil || spec["worker"] != nil {
                try demandUpdatedFleet()
            }
            // A job's calendars, pool and neighbours are looked up where more is asked of them.
            guard kind != .job || spec[TaskKind.message.rawValue] != nil else { continue }
            let references = kind.references(in: spec).filter(\.kind.isMessageRule)
            try await check(references, of: edit.key, among: byKey)
        }
    }

    private func check(
        _ references: [Reference],
        of user: ObjectKey,
        among edits: [ObjectKey: ObjectEdit]
    ) async throws(Problem) {
        let title = "\(user.kind.rawValue)/\(user.name)"
        var missing: [Reference] = []
        for reference in references {
            let key = reference.key(in: user.tenant)
            var body = edits[key]?.body
            if body == nil { body = try await current(key)?.body }
            guard let body else {
                missing.append(reference)
                continue
            }
            if reference.kind == .channel, let spec = (try? JSON.parse(body))?["spec"],
                let flaw = reference.flawOfRecipients(byChannel: spec)
            {
                throw Problem(.fieldInvalid, "\(title): \(flaw).")
            }
        }
        guard let first = missing.first else { return }
        throw Problem(
            .fieldInvalid,
            "\(title) names the \(first.kind.rawValue) \(first.name.plain), which is not there.",
            hint: "rota \(first.kind.rawValue) list"
        )
    }

    /// Refuses to delete what something would still name after `edits`, which are of one tenant.
    ///
    /// - Complexity: If they delete something but jobs, O(the tenant's objects that could name it).
    func demandUnused(after edits: [ObjectEdit]) async throws(Problem) {
        let edits = Dictionary(edits.map { ($0.key, $0) }) { first, _ in first }
        // A job knows its followers, so its graph refuses for it.
        let deleted = Set(edits.filter { $1.body == nil && $0.kind != .job }.keys)
        let kinds = Set(deleted.compactMap(\.kind.manifestKind))
        guard let tenant = deleted.first?.tenant, !kinds.isEmpty else { return }
        var found: (user: ObjectKey, used: Reference)?
        func search(_ body: [UInt8], of user: ObjectKey) {
            // Looking for one name in the bytes is much cheaper than reading the spec.
            if deleted.count == 1, let key = deleted.first, !body.contains(key.name.utf8) { return }
            let used = Reference.all(in: body, of: user).first {
                deleted.contains($0.key(in: tenant))
            }
            if let used { found = (user, used) }
        }
        try await catchUp()
        for kind in ManifestKind.allCases.reversed() where !kinds.isDisjoint(with: kind.referents) {
            try await replica.forEach(kind.objectKind, in: tenant) {
                if edits[$0.key] == nil { search($0.body, of: $0.key) }
            }
        }
        for key in edits.keys.sorted() {
            if let body = edits[key]?.body { search(body, of: key) }
        }
        guard let (user, used) = found else { return }
        throw Problem(
            .conflict,
            "The \(user.kind.rawValue) \(user.name) uses the \(used.kind.rawValue) \(used.name).",
            hint: "rota \(user.kind.rawValue) \(user.kind == .job ? "edit" : "rm") \(user.name)"
        )
    }
}

// Edits that name other objects, or take away what others name.

internal import Documents
internal import Fields
internal import JobList
internal import LockLease
internal import Manifests
internal import Vocabulary

extension Editor {
    /// Refuses edits that newly name a secret, channel or template which is not there.
    ///
    /// - Complexity: One read of the store for each object that they name and do not bring.
    func checkReferences(_ steps: [Replacement]) async throws(Problem) {
        var bodies: [ObjectKey: [UInt8]?] = [:]
        for (edit, _) in steps where edit.body != nil { bodies[edit.key] = edit.body }
        for (edit, former) in steps {
            guard let kind = edit.key.kind.manifestKind, let body = edit.body,
                let spec = JSON.parseIfValid(body)?["spec"]
            else { continue }
            if kind.isMessageRule || spec["mailto"] != nil || spec["worker"] != nil {
                try demandUpdatedFleet()
            }
            // A job's calendars, pool and neighbours are looked up where more is asked of them.
            let fields = [
                TaskKind.message.rawValue, JobSpec.name(of: \.secrets), JobSpec.name(of: \.hook),
            ]
            guard kind != .job || fields.contains(where: { spec[$0] != nil }) else { continue }
            let references = kind.references(in: spec).filter {
                $0.kind.isMessageRule || $0.kind == .secret
            }
            try await check(references, of: edit.key, replacing: former, among: &bodies)
        }
    }

    /// `bodies`: Those that come with the edit or have been read; `nil` for what is not there.
    private func check(
        _ references: [Reference],
        of user: ObjectKey,
        replacing former: ObjectRecord?,
        among bodies: inout [ObjectKey: [UInt8]?]
    ) async throws(Problem) {
        let title = "\(user.kind.rawValue)/\(user.name)"
        var missing: [Reference] = []
        for reference in references {
            let key = reference.key(in: user.tenant)
            if bodies[key] == nil { bodies[key] = .some(try await current(key)?.body) }
            guard case let body?? = bodies[key] else {
                missing.append(reference)
                continue
            }
            if reference.kind == .channel, let spec = JSON.parseIfValid(body)?["spec"],
                let validationError = reference.errorInRecipients(byChannel: spec)
            {
                throw Problem(
                    .fieldInvalid,
                    Reasons.faults.oneFault(
                        Reasons.faults.atField(title, .relaying(validationError))
                    )
                )
            }
        }
        guard !missing.isEmpty else { return }
        // What a race has left without its secret or channel can still be paused and fixed.
        let known = Reference.all(in: former?.body ?? [], of: user).map(\.title)
        guard let first = missing.first(where: { !known.contains($0.title) }) else { return }
        let kind = first.kind.rawValue
        throw Refusals.edits.referenceMissing(title, kind, first.name.plain, first.kind == .secret)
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
        throw Refusals.edits.objectInUse(
            user.kind.rawValue,
            user.name,
            used.kind.rawValue,
            used.name,
            user.kind == .policy
        )
    }
}

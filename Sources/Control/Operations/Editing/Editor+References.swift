// Checks edits that refer to other objects, or delete objects that are referred to.

internal import Documents
internal import Fields
internal import Gossip
internal import LockLease
internal import Manifests
internal import Vocabulary

extension Editor {
    /// Refuses edits that add a reference to a missing secret, channel or template.
    ///
    /// - Complexity: One read of the store for each referenced object that is not in the edits.
    func checkReferences(_ steps: [Replacement]) async throws {
        var bodies: [ObjectKey: [UInt8]?] = [:]
        for (edit, _) in steps where edit.body != nil { bodies[edit.key] = edit.body }
        for (edit, former) in steps {
            guard let kind = edit.key.kind.manifestKind, let body = edit.body,
                let spec = JSON.parseIfValid(body)?["spec"]
            else { continue }
            if kind.isMessageRule || spec["mailto"] != nil || spec["worker"] != nil {
                try requireSupport(for: .flows)
            }
            // A job's calendars, pool and neighbours are checked elsewhere, in more detail.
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

    /// Checks the `references` of the object `user`.
    ///
    /// `bodies` caches the objects that are in the edit or were read, with `nil` for missing ones.
    private func check(
        _ references: [Reference],
        of user: ObjectKey,
        replacing former: ObjectRecord?,
        among bodies: inout [ObjectKey: [UInt8]?]
    ) async throws {
        let title = "\(user.kind.rawValue)/\(user.name)"
        var missing: [Reference] = []
        for reference in references {
            let key = reference.key(in: user.tenant)
            if bodies[key] == nil { bodies[key] = .some(try await current(key)?.body) }
            guard let cached = bodies[key], let body = cached else {
                missing.append(reference)
                continue
            }
            if reference.kind == .channel, let spec = JSON.parseIfValid(body)?["spec"],
                let validationError = reference.errorInRecipients(byChannel: spec)
            {
                throw Problem(invalid: title, .relaying(validationError))
            }
        }
        guard !missing.isEmpty else { return }
        // An object that lost its secret or channel in a race can still be paused and fixed.
        let known = Reference.all(in: former?.body ?? [], of: user).map(\.title)
        guard let first = missing.first(where: { !known.contains($0.title) }) else { return }
        let (kind, name) = (first.kind, first.name.sanitized)
        throw Problems.edits.referenceMissing(title, kind.rawValue, name, kind == .secret)
    }

    /// Refuses to delete an object that is still referenced after `edits`, which are of one tenant.
    ///
    /// - Complexity: O(the tenant's objects that could refer to it), unless only jobs are deleted.
    func requireUnused(after edits: [ObjectEdit]) async throws {
        let edits = Dictionary(edits.map { ($0.key, $0) }) { first, _ in first }
        // Deleted jobs are checked when the `after` links are updated; see `linking`.
        let deleted = Set(edits.filter { $1.body == nil && $0.kind != .job }.keys)
        let kinds = Set(deleted.compactMap(\.kind.manifestKind))
        guard let tenant = deleted.first?.tenant, !kinds.isEmpty else { return }
        var found: (user: ObjectKey, used: Reference)?
        func search(_ body: [UInt8], of user: ObjectKey) {
            // Looking for one name in the bytes is much cheaper than reading the spec.
            if deleted.count == 1, let key = deleted.first, !body.contains(key.name.utf8) { return }
            let references = Reference.all(in: body, of: user)
            let used = references.first { deleted.contains($0.key(in: tenant)) }
            if let used { found = (user, used) }
        }
        try await catchUp()
        for kind in ManifestKind.allCases.reversed()
        where !kinds.isDisjoint(with: kind.referencedKinds) {
            try await replica.forEach(kind.objectKind, in: tenant) {
                if edits[$0.key] == nil { search($0.body, of: $0.key) }
            }
        }
        for key in edits.keys.sorted() {
            if let body = edits[key]?.body { search(body, of: key) }
        }
        guard let (user, used) = found else { return }
        let (userKind, kind) = (user.kind.rawValue, used.kind.rawValue)
        throw Problems.edits.objectInUse(userKind, user.name, kind, used.name, user.kind == .policy)
    }
}

extension Problem {
    /// The error for a document whose only mistake is in `field`.
    init(invalid field: String, _ reason: Reason) {
        let located = Reasons.validation.atField(field, reason)
        self.init(.fieldInvalid, Reasons.validation.singleError(located))
    }
}

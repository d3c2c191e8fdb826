// The history that an edit leaves: its audit log entry, and a copy of the version it replaces.

internal import Documents
internal import Fields
package import LockLease
internal import Manifests
package import Vocabulary

/// Builds the writes that record an edit's history, which are committed with the edit itself.
package struct EditTrail {
    /// How many former versions of a job are kept.
    static let keptVersions: Int64 = 50
    /// The number of old versions read at once; each may have megabytes.
    static let versionsAtOnce = 20
    static let versionsPrefix = LedgerKind.version.prefix

    private let source: AuditSource
    private let now: Instant

    package init(by source: AuditSource, at now: Instant) {
        self.source = source
        self.now = now
    }

    /// The key prefix of the job's former versions.
    static func versions(of job: UID) -> String { "\(versionsPrefix)\(job)/" }

    /// The form in which a job's version is stored: as it is shown, plus its planned pauses.
    static func version(of job: ObjectRecord) -> Value {
        let name = Job.name(of: \.plannedPauses)
        let planned = JSON.parseIfValid(job.body)?[name]
        return ObjectDocument.value(of: job).with(planned.map { [name: $0] } ?? [:])
    }

    /// The audit entry for `edit`, plus writes that archive a job's `old` version, or clear a
    /// token's usage and sign-in records.
    package func writes(for edit: ObjectEdit, replacing old: ObjectRecord?) -> [LedgerWrite] {
        let key = edit.key
        let before = old.flatMap { JSON.parseIfValid($0.body) } ?? [:]
        let after = edit.body.flatMap { JSON.parseIfValid($0) } ?? [:]
        var verb = old == nil ? "create" : "update"
        if edit.body == nil { verb = "delete" }
        var (subject, tenant) = (key.name, key.tenant)
        var writes: [LedgerWrite] = []
        switch key.kind {
        case .job:
            if before["spec"] == after["spec"], before["pause"] != after["pause"] {
                verb = after["pause"] == nil ? "resume" : "pause"
            }
            if edit.formerKey != nil { verb = "rename" }
            if edit.reopening != nil { verb = "reopen" }
            if let old { writes = archiveWrites(old, isDeleted: edit.body == nil) }
        case .token:
            subject = TokenScope.id(of: key.name)
            tenant = (old == nil ? after : before).text("tenant")
            writes.append(.remove(TokenScope.useKey(of: key.name)))
            writes.append(.remove(Account.token(key.name).loginKey))
        case .node:
            verb = NodeDocument.isDraining(edit.body ?? []) ? "drain" : "undrain"
            tenant = AuditEntry.cluster
        case .calendar, .channel, .template, .policy, .pool, .secret, .member, .keyring: break
        }
        let action = "\(key.kind.rawValue).\(verb)"
        let renaming = SpecDiff.lines(fromName: old?.key.name, to: key.name)
        let diff = renaming + Self.diff(from: before, to: after)
        let entry = AuditEntry(action, subject, in: tenant, by: source, at: now, diff: diff)
        return writes + [.audit(entry)]
    }

    /// A single audit entry for all `edits`, which belong to one tenant.
    func summary(of edits: [ObjectEdit]) -> [LedgerWrite] {
        guard let tenant = edits.first?.key.tenant else { return [] }
        let names = edits.map { "\($0.key.kind.rawValue) \($0.key.name)" }
        let subject = "\(edits.count) objects"
        let entry = AuditEntry("list.apply", subject, in: tenant, by: source, at: now, diff: names)
        return [.audit(entry)]
    }

    /// The diff lines for two versions' specs, pauses, downstream jobs and `rota apply` sets.
    static func diff(
        from old: Value,
        to new: Value,
        using compare: (Value, Value) -> [String] = SpecDiff.lines(from:to:)
    ) -> [String] {
        let planned = Job.name(of: \.plannedPauses)
        func fields(_ stored: Value) -> Value {
            // A pause's reason already describes all of its parts in readable form.
            let object = JobDocument.removingNewerFields(from: stored)
            let followers = object["links"]?["followers"]?.object.map { Value.of($0.keys.sorted()) }
            let others: [String: Value?] = [
                "pause": object[.pause], planned: object[planned], "set": object[.set],
                "followers": followers,
            ]
            return (object["spec"] ?? object).with(others.compactMapValues(\.self))
        }
        // This field changes whenever a user sets the encrypted values.
        let setAt = new[EncryptedValues.timeField]
        let isRewritten = setAt != nil && setAt != old[EncryptedValues.timeField]
        let lines = compare(fields(old), fields(new))
        return isRewritten ? lines + [SpecDiff.encryptedValueChanged] : lines
    }

    private func archiveWrites(_ old: ObjectRecord, isDeleted: Bool) -> [LedgerWrite] {
        let (prefix, version) = (Self.versions(of: old.uid), old.version.rawValue)
        var writes = [LedgerWrite.setting(prefix + version.ledgerKey, to: Self.version(of: old))]
        if version > Self.keptVersions {
            writes.append(.remove(prefix + (version - Self.keptVersions).ledgerKey))
        }
        if isDeleted {
            writes.append(.expire(prefix, at: now + StoreRetention().tombstones))
        }
        return writes
    }
}

extension ObjectEdit {
    /// The body that the edit writes; `nil` for a deletion.
    var body: [UInt8]? {
        if case .put(let body, policy: _) = change { body } else { nil }
    }
}

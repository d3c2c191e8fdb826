internal import Documents
internal import Messages
package import Vocabulary

/// Converts stored records to the documents that the API and the feed show.
package enum ObjectDocument {
    /// The fields that the cluster sets; clients may leave them in when they send an object back.
    package static let readOnlyFields = [
        "uid", "rev", "created", "updated", "updated_by", "status",
    ]

    /// The key in a channel's `status` that lists the fields to set before it can send.
    package static let missingSecrets = "missing_secrets"

    /// Returns `{kind, tenant, name, uid, version, rev, created, updated, updated_by, spec, …}`.
    ///
    /// A job's `pause` is next to its `spec`; its former schedules are not shown. A deleted object
    /// has `"deleted": true` and no spec. An object whose body cannot be parsed has no spec either.
    package static func value(of record: ObjectRecord) -> Value {
        var fields: [String: Value] = [
            "kind": .string(record.key.kind.rawValue),
            "tenant": .string(record.key.tenant),
            "name": .string(record.key.name),
            "uid": .string(record.uid.text),
            "version": .integer(record.version.rawValue),
            "rev": .string(record.revision.description),
            "created": .string(record.createdAt.description),
            "updated": .string(record.updatedAt.description),
            "updated_by": .string(record.author),
        ]
        if record.isDeleted {
            fields["deleted"] = true
        } else if let body = body(of: record) {
            for key in [Manifest.Key.spec, .pause, .set] { fields[key.rawValue] = body[key] }
            let missing = record.key.kind == .channel ? Channel.missingSecrets(inStored: body) : []
            if !missing.isEmpty { fields["status"] = [missingSecrets: .of(missing)] }
        }
        return .object(fields)
    }

    /// Returns the record's spec as stored, whether or not this release understands it.
    package static func spec(of record: ObjectRecord) -> Value? { body(of: record)?[.spec] }

    /// Returns a job's pause as stored, whether or not this release understands it.
    package static func pause(of record: ObjectRecord) -> Value? { body(of: record)?[.pause] }

    /// Returns the apply set that a stored `body` names.
    ///
    /// - Complexity: O(the body's bytes); the body is scanned, not parsed into a value.
    package static func applySet(of body: [UInt8]) -> String? {
        var scanner = FieldScanner(body[...])
        var found: Range<Int>?
        _ = scanner.forEachField { key, scanner in
            guard let value = scanner.value() else { return false }
            if key == Manifest.Key.set.rawValue { found = value }
            return found == nil
        }
        return found.flatMap { JSON.parseIfValid(Array(body[$0]))?.string }
    }

    /// Returns `body` with its set replaced or removed; all other fields stay, even unknown ones.
    package static func body(_ body: [UInt8], in applySet: String?) -> [UInt8] {
        guard var members = ifValid({ try Value(stored: body) })?.object else { return body }
        members[Manifest.Key.set.rawValue] = applySet.map(Value.string)
        return JSON.bytes(.object(members))
    }

    private static func body(of record: ObjectRecord) -> Value? {
        record.isDeleted ? nil : ifValid { try Value(stored: record.body) }
    }
}

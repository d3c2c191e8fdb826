// An object as the API and the feed show it.

internal import Documents
internal import Messages
package import Vocabulary

/// Turns records into what people and programs read.
package enum ObjectDocument {
    /// What the cluster says of an object; whoever sends back what they got may leave these in.
    package static let readOnlyFields = [
        "uid", "rev", "created", "updated", "updated_by", "status",
    ]

    /// In a channel's `status`: the fields that have to be written before it sends anything.
    package static let missingSecrets = "missing_secrets"

    /// `{kind, tenant, name, uid, version, rev, created, updated, updated_by, spec, …}`.
    ///
    /// A job's `pause` stands beside its `spec`; its past eras are not shown. A deleted object has
    /// `"deleted": true` and no spec, and so has one whose body cannot be read.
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

    /// Its spec as it is stored, whether this release understands it or not.
    package static func spec(of record: ObjectRecord) -> Value? { body(of: record)?[.spec] }

    /// The same for a job's pause.
    package static func pause(of record: ObjectRecord) -> Value? { body(of: record)?[.pause] }

    /// The set that the object with this stored `body` is in.
    ///
    /// - Complexity: O(its bytes), without making a value of them.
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

    /// A stored `body` in another set, or in none; all else stays, read or not.
    package static func body(_ body: [UInt8], in applySet: String?) -> [UInt8] {
        guard var members = ifValid({ try Value(stored: body) })?.object else { return body }
        members[Manifest.Key.set.rawValue] = applySet.map(Value.string)
        return JSON.bytes(.object(members))
    }

    private static func body(of record: ObjectRecord) -> Value? {
        record.isDeleted ? nil : ifValid { try Value(stored: record.body) }
    }
}

internal import Documents
package import Vocabulary

/// Hides `ping.uuid` from readers behind a placeholder, since anyone who knows it can report runs.
package enum PingUUID {
    /// The placeholder that readers see; in an edit it means the job's current UUID.
    package static let placeholder = "hidden"

    /// Returns the UUID in a job's spec, or the placeholder.
    package static func text(in spec: Value?) -> String? { spec?["ping"]?["uuid"]?.string }

    /// Returns a job's `spec` with its UUID, if any, replaced by the placeholder.
    package static func hidden(inSpec spec: Value) -> Value {
        text(in: spec) == nil ? spec : setting(placeholder, in: spec)
    }

    /// Hides the UUID in a document that has a `spec`: a view, a version or a stored body.
    package static func hidden(in document: Value) -> Value {
        guard let spec = document["spec"], text(in: spec) != nil else { return document }
        return document.with(["spec": setting(placeholder, in: spec)])
    }

    /// Hides the UUID in a record; the result is for display, and must never be stored or run.
    package static func hidden(in record: ObjectRecord) -> ObjectRecord {
        guard record.key.kind == .job, mentionsUUID(record.body),
            let body = JSON.parseIfValid(record.body, limit: Limits.storedBodyBytes)
        else { return record }
        return modified(record) { $0.body = JSON.bytes(hidden(in: body)) }
    }

    /// Replaces the placeholder in `spec` with the UUID of the `present` job, if that has one.
    package static func restored(in spec: Value, from present: ObjectRecord?) -> Value {
        guard text(in: spec) == placeholder, let present,
            let uuid = text(in: ObjectDocument.spec(of: present))
        else { return spec }
        return setting(uuid, in: spec)
    }

    /// Replaces the placeholder with a dummy UUID, so that the rest of `spec` can be validated.
    static func withDummyUUID(_ spec: Value) -> Value {
        setting("00000000-0000-4000-8000-000000000000", in: spec)
    }

    private static func setting(_ uuid: String, in spec: Value) -> Value {
        spec.with(["ping": (spec["ping"] ?? [:]).with(["uuid": .string(uuid)])])
    }

    /// Whether `body` contains the word "uuid"; a cheap test that avoids parsing most jobs.
    private static func mentionsUUID(_ body: [UInt8]) -> Bool {
        body.indices.contains {
            body[$0] == UInt8(ascii: "u") && body[$0...].starts(with: "uuid".utf8)
        }
    }
}

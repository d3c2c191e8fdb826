// The `uuid` of a ping job: whoever knows it can ping, so readers are not shown it.

internal import Documents
package import Vocabulary

/// Puts a mark in the place of `ping.uuid`, and the UUID back in the place of the mark.
package enum PingUUID {
    /// What readers see; in an edit it stands for the UUID that the job has.
    package static let mark = "hidden"

    /// The UUID in a job's spec, or the mark.
    package static func text(in spec: Value?) -> String? { spec?["ping"]?["uuid"]?.string }

    /// A job's `spec` with the mark in the place of its UUID, if it has one.
    package static func hidden(inSpec spec: Value) -> Value {
        text(in: spec) == nil ? spec : setting(mark, in: spec)
    }

    /// The same for a document with a `spec`: a view, a version or a stored body.
    package static func hidden(in document: Value) -> Value {
        guard let spec = document["spec"], text(in: spec) != nil else { return document }
        return document.with(["spec": setting(mark, in: spec)])
    }

    /// The same for a record that is to be shown, and never to be stored or run.
    package static func hidden(in record: ObjectRecord) -> ObjectRecord {
        guard record.key.kind == .job, mentionsUUID(record.body),
            let body = JSON.parseIfValid(record.body, limit: Limits.storedBodyBytes)
        else { return record }
        var shown = record
        shown.body = JSON.bytes(hidden(in: body))
        return shown
    }

    /// `spec` with the UUID of the job that it replaces, if it has the mark and that job has one.
    package static func restored(in spec: Value, from present: ObjectRecord?) -> Value {
        guard text(in: spec) == mark, let present,
            let uuid = text(in: ObjectDocument.spec(of: present))
        else { return spec }
        return setting(uuid, in: spec)
    }

    /// `spec` with some UUID in the place of the mark, for checking all else of it.
    static func withStandIn(_ spec: Value) -> Value {
        text(in: spec) == mark ? setting("00000000-0000-4000-8000-000000000000", in: spec) : spec
    }

    private static func setting(_ uuid: String, in spec: Value) -> Value {
        spec.with(["ping": (spec["ping"] ?? [:]).with(["uuid": .string(uuid)])])
    }

    /// Spares a feed the parsing of nearly every job.
    private static func mentionsUUID(_ body: [UInt8]) -> Bool {
        body.indices.contains {
            body[$0] == UInt8(ascii: "u") && body[$0...].starts(with: "uuid".utf8)
        }
    }
}
